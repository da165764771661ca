# needs: galera.sh
# Definitions for the user's data in a Galera cluster, which excludes the system schemas.
OWN="NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')"

# tables: prints the number of user tables, once this member has applied the others' commits. Fails if the server does not answer.
tables() { sql "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM information_schema.tables WHERE table_schema $OWN"; }

# The path prefix of scratch folders, on a disk with space for a copy of the data.
Scratch=/var/lib/holdfast
[ "$Data" != "$OnVolume" ] || Scratch=$Folder/galera.scratch
