groups:
  azure-web:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: azure/vm
        Properties:
          Subnet: /subscriptions/00000000-0000-0000-0000-000000000000/resourceGroups/network/providers/Microsoft.Network/virtualNetworks/main/subnets/web
          VirtualMachine:
            location: westeurope
            hardwareProfile: { vmSize: Standard_B2s }
            storageProfile:
              imageReference: { publisher: Debian, offer: debian-12, sku: 12-gen2, version: latest }
              dataDisks: [{ lun: 0, createOption: Empty, diskSizeGB: 32 }]
            osProfile:
              adminUsername: somebody
              linuxConfiguration:
                disablePasswordAuthentication: true
                ssh:
                  publicKeys: [{ path: /home/somebody/.ssh/authorized_keys, keyData: ssh-ed25519 AAAA-your-public-key }]
          Tags: { team: shop }
      Flavor:
        Plugin: vanilla
        Properties:
          Init: ['#!/bin/bash', apt-get update; apt-get install --yes nginx]
          StopCommand: { Command: systemctl stop nginx }
