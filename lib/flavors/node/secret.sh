# needs: node.sh
# Writes a cluster's secrets. Setting: SecretsKey, which the template gives to each document that contains its name.

# put_secret NAME VALUE: creates or overwrites a SecureString, which `SecretsKey` encrypts. Parameter Store refuses an empty key.
put_secret() { put_parameter "$1" "$2" "SecureString\",\"KeyId\":\"${SecretsKey-}"; }
