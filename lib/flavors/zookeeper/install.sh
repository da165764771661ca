# needs: ../node/node.sh ../node/fetch.sh member.sh
# Installs ZooKeeper 3.5 or newer and Java, unless the image has them.

unpack_archive() {
  local file=/opt/zookeeper.tar.gz
  fetch "$Archive" "$file" || return
  sha256sum -c --status <<<"$Sha256  $file" || { say "$Archive does not match the SHA-256 $Sha256"; return 1; }
  rm -rf /opt/zookeeper.new
  mkdir -p /opt/zookeeper.new && tar -xzf "$file" -C /opt/zookeeper.new --strip-components=1 && mv /opt/zookeeper.new /opt/zookeeper
}

packages() {
  if command -v apt-get >/dev/null; then
    apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@"
  else
    dnf install -y -q "$@"
  fi
}

install_java() {
  command -v java >/dev/null && return
  if command -v apt-get >/dev/null; then packages default-jre-headless; else packages java-17-amazon-corretto-headless; fi
}

install_zookeeper() {
  [ -d /opt/zookeeper/lib ] && return
  [ -z "$Archive" ] || { unpack_archive; return; }
  [ -e /usr/share/java/zookeeper.jar ] && return
  command -v apt-get >/dev/null || lacks 'ZooKeeper, and the distribution has no package: set Archive'
  packages libzookeeper-java
}

install_all() {
  # The distribution's own server would hold the client port.
  [ ! -d /run/systemd/system ] || systemctl mask --now zookeeper.service
  install_java && install_zookeeper || return
  local version
  version=$(java -cp "$(classpath)" org.apache.zookeeper.version.VersionInfoMain)
  case $version in
    *'version 3.'[0-4].*) say "reconfiguration needs ZooKeeper 3.5 or newer: $version"; exit 1 ;;
    *version*) say "$version" ;;
    *) return 1 ;;
  esac
  id zookeeper >/dev/null 2>&1 || useradd --system --user-group --no-create-home --shell /usr/sbin/nologin zookeeper
}
