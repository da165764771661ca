# needs: node.sh bucket.sh
# Lists the objects in `Bucket`.

# This program prints curl's configuration for a GET with Signature Version 4. It reads the role's keys from standard input. Its arguments
# are the region and a URL whose query is sorted and percent-encoded.
Signer='import hashlib, hmac, json, sys, time, urllib.parse
keys, (region, url) = json.load(sys.stdin), sys.argv[1:]
now, to = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), urllib.parse.urlsplit(url)
scope = now[:8] + "/" + region + "/s3/aws4_request"
headers = {"host": to.netloc, "x-amz-content-sha256": "UNSIGNED-PAYLOAD", "x-amz-date": now, "x-amz-security-token": keys["Token"]}
names = ";".join(headers)
request = "\n".join(["GET", to.path, to.query, *map(":".join, headers.items()), "", names, "UNSIGNED-PAYLOAD"])
text = "\n".join(["AWS4-HMAC-SHA256", now, scope, hashlib.sha256(request.encode()).hexdigest()])
key = ("AWS4" + keys["SecretAccessKey"]).encode()
for part in [*scope.split("/"), text]: key = hmac.digest(key, part.encode(), "sha256")
headers["authorization"] = "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s" % (keys["AccessKeyId"], scope, names, key.hex())
for header in headers.items(): print("header =", json.dumps(": ".join(header)))
print("url =", json.dumps(url))'

# list_objects QUERY CURL-ARGUMENT...: requests one page. S3's continuation tokens contain plus signs, which Debian 13's curl signs as spaces
# (https://github.com/curl/curl/issues/20543). So Python signs this request; cloud-init and Patroni both need it.
list_objects() {
  local role keys
  find_endpoint || return
  role=$(metadata iam/security-credentials/) && keys=$(metadata "iam/security-credentials/$role") || return
  python3 -Ic "$Signer" "$Region" "$Endpoint/$Bucket/?$1" <<<"$keys" | curl -sS -f -K - --retry 5 -m 60 "${@:2}"
}

# keys_under PREFIX: prints the keys with this prefix, one per line, in lexicographic order. A truncated page may have no key, as when it
# covers only delete markers, and then only its token can continue it. Other pages need no Python.
keys_under() {
  local query=list-type=2\&prefix=${1//\//%2F} after='' token='' answer keys
  while :; do
    if [ -n "$token" ]; then
      answer=$(list_objects "continuation-token=$token&$query") || return
    else
      answer=$(s3 "?$query${after:+&start-after=${after//\//%2F}}") || return
    fi
    keys=$(grep -o '<Key>[^<]*' <<<"$answer" | cut -c 6-)
    [ -z "$keys" ] || printf '%s\n' "$keys"
    [[ $answer == *'<IsTruncated>true'* ]] || return 0
    after=${keys##*$'\n'} token=''
    [ -z "$keys" ] || continue
    [[ $answer =~ \<NextContinuationToken\>([^<]+) ]] || return
    token=$(python3 -Ic 'import sys, urllib.parse; print(urllib.parse.quote(sys.argv[1], ""))' "${BASH_REMATCH[1]}") || return
  done
}
