#!/bin/bash
# Stands in for /opt/opensearch/bin/opensearch on the local cloud's real nodes, with a small JVM. It is not for AWS.
# OpenSearch's production mode needs limits that a node cannot raise above its host's. So the transport listens on the loopback, which
# selects the development mode, and forwarders connect the members. They cover the addresses 10.0.{1,2,3}.{80,81,82}.
cd /opt/opensearch || exit
me=$(sed -n 's/^node.name: //p' config/opensearch.yml)
forward() { systemd-socket-activate -l "$1" /usr/lib/systemd/systemd-socket-proxyd "$2" 2>/dev/null & }
forward "$me:9301" "127.${me#10.}:9300"
for peer in 10.0.{1,2,3}.{80,81,82}; do
  [ "$peer" = "$me" ] || forward "127.${peer#10.}:9300" "$peer:9301"
done
seeds=$(sed -n 's/^discovery.seed_hosts: //p' config/opensearch.yml | tr -d '[] ' | sed 's/10\.0\./127.0./g')
# Without a volume, the disk watermarks would judge the host's disk.
if mountpoint -q /data; then watermarks=true; else watermarks=false; fi
exec /opt/jvm/bin/java -Xms256m -Xmx256m -Xss512k -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -XX:ActiveProcessorCount=1 \
  -javaagent:agent/opensearch-agent.jar --enable-native-access=ALL-UNNAMED -Dlog4j2.disable.jmx=true -Djava.locale.providers=SPI,CLDR \
  -Dopensearch.path.home="$PWD" -Dopensearch.path.conf="$PWD/config" -Dopensearch.distribution.type=tar -Dopensearch.bundled_jdk=false \
  -cp 'lib/*' org.opensearch.bootstrap.OpenSearch -Etransport.host="127.${me#10.}" -Etransport.port=9300 -Ediscovery.seed_hosts="$seeds" \
  -Enode.store.allow_mmap=false -Ecluster.routing.allocation.disk.threshold_enabled="$watermarks" </dev/null
