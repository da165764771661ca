# needs: galera.sh
# Definitions for the user's data in a Galera cluster, which excludes the system schemas.
OWN="NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')"

# tables: prints the number of user tables, once this member has applied the others' commits. Fails if the server does not answer.
tables() { sql "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM information_schema.tables WHERE table_schema $OWN"; }

# This table in the schema `mysql` exists from the start of a load until a restore has succeeded. Galera replicates it to all members.
RESTORING=holdfast_restoring

# unfinished_restores: prints 1 if the data is only a part of a backup, otherwise 0.
unfinished_restores() { sql "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'mysql' AND table_name = '$RESTORING'"; }

# The path prefix of scratch folders, on a disk with space for a copy of the data.
Scratch=/var/lib/holdfast
[ "$Data" != "$OnVolume" ] || Scratch=$Folder/galera.scratch
