# needs: ../../lib/flavors/postgres/listing.sh
# Lists this member's archive with the proof's own code and one key on each page. Prints the number of pages, up to 20.
Work=$(mktemp -d)
Bucket=$(sed -n 's/^repo1-s3-bucket=//p' /etc/pgbackrest/pgbackrest.conf)
Folder=$(sed -n 's|^repo1-path=/||p' /etc/pgbackrest/pgbackrest.conf)
pages 1 | grep -o -m 20 '</ListBucketResult>' | wc -l
rm -r "$Work"
