"""Load balancers and target groups, as CloudFormation makes them."""

from makers import made, only


@made("AWS::ElasticLoadBalancingV2::LoadBalancer")
class Balancer:
    def create(aws, wanted):
        only(wanted, "Type", "Scheme", "Subnets", "SecurityGroups", "LoadBalancerAttributes", "Tags")
        attributes = wanted.pop("LoadBalancerAttributes", [])
        made = aws.elbv2.create_load_balancer(Name=aws.name(32), **wanted)["LoadBalancers"][0]
        if attributes:
            aws.elbv2.modify_load_balancer_attributes(LoadBalancerArn=made["LoadBalancerArn"], Attributes=attributes)
        return made["LoadBalancerArn"], {"DNSName": made["DNSName"], "CanonicalHostedZoneID": made["CanonicalHostedZoneId"]}

    def delete(aws, ref, wanted):
        aws.elbv2.delete_load_balancer(LoadBalancerArn=ref)


@made("AWS::ElasticLoadBalancingV2::TargetGroup")
class TargetGroup:
    def create(aws, wanted):
        checks = ("HealthCheckIntervalSeconds", "HealthCheckPort", "HealthCheckProtocol")
        checks += ("HealthCheckPath", "HealthCheckTimeoutSeconds", "HealthyThresholdCount", "UnhealthyThresholdCount")
        only(wanted, "Port", "Protocol", "TargetType", "VpcId", "TargetGroupAttributes", "Tags", *checks)
        attributes = wanted.pop("TargetGroupAttributes", [])
        ref = aws.elbv2.create_target_group(Name=aws.name(32), **wanted)["TargetGroups"][0]["TargetGroupArn"]
        aws.elbv2.modify_target_group_attributes(TargetGroupArn=ref, Attributes=attributes)
        return ref, {"TargetGroupArn": ref}

    def delete(aws, ref, wanted):
        aws.elbv2.delete_target_group(TargetGroupArn=ref)


@made("AWS::ElasticLoadBalancingV2::Listener")
class Listener:
    def create(aws, wanted):
        ref = aws.elbv2.create_listener(**wanted)["Listeners"][0]["ListenerArn"]
        return ref, {"ListenerArn": ref}

    def delete(aws, ref, wanted):
        aws.elbv2.delete_listener(ListenerArn=ref)
