"""The Price List API, which moto lacks: GetProducts for two tiers of snapshots, in the format of botocore's example of that call."""

import json
from shapes import mistakes_in

PRICES = {"EBS:SnapshotUsage": "0.0500000000", "EBS:SnapshotArchiveStorage": "0.0125000000"}


def get_products(environ, start_response):
    asked = json.loads(environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"])))
    mistakes = list(mistakes_in("pricing", "GetProducts", asked))
    if mistakes or "/us-east-1/pricing/" not in environ["HTTP_AUTHORIZATION"]:
        start_response("400 Bad Request", [("Content-Type", "application/x-amz-json-1.1")])
        return [json.dumps({"__type": "InvalidParameterException", "Message": str(mistakes or "wrong scope")}).encode()]
    found = []
    for usage, usd in PRICES.items():
        fields = {"productFamily": "Storage Snapshot", "regionCode": "us-east-1", "usagetype": usage}
        if all(fields.get(it["Field"]) == it["Value"] for it in asked.get("Filters", [])):
            dimensions = {"SKU.TERM.RATE": {"unit": "GB-Mo", "pricePerUnit": {"USD": usd}}}
            found.append(json.dumps({"product": {"attributes": fields}, "terms": {"OnDemand": {"SKU.TERM": {"priceDimensions": dimensions}}}}))
    start_response("200 OK", [("Content-Type", "application/x-amz-json-1.1")])
    return [json.dumps({"FormatVersion": "aws_v1", "PriceList": found}).encode()]
