# needs: nothing
# Writes the user's Init to a file: `prepare` replaces the last line. The packed size depends on where Init stands, so it stays after
# node.sh.
mkdir -p /var/lib/holdfast
: KEEP INIT
