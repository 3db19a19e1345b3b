"""AWS (docs.aws.amazon.com/AWSEC2/latest/APIReference): Elastic IPs, secondary private addresses, and power."""

import re
from collections.abc import Mapping, Sequence
from typing import Any

from relais.provider.api import Failure, Options, Refused, Request, dig
from relais.provider.driver import Driver, Interface, Power, is_in

PRIVATE = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10")

Filters = Mapping[str, Sequence[str]]


class Aws(Driver):
    title = "AWS"
    has_forms = True

    # ---- Requests ----
    def base_url(self) -> str:
        return f"https://ec2.{self.login['region']}.amazonaws.com"

    def authorize(self, method: str, url: str, body: str) -> Options:
        """curl(1) signs the request itself."""
        user = f"{self.login['access_key']}:{self.login['secret_key']}"
        return [("aws-sigv4", f"aws:amz:{self.login['region']}:ec2"), ("user", user)]

    def decode(self, body: str) -> str:
        """Answers are XML. Their values are found by their names, so the text is kept."""
        return body

    def read_error(self, answer: Any) -> tuple[object, object]:
        return value_of(answer, "Code"), value_of(answer, "Message")

    def is_busy(self, failure: Failure, request: Request) -> bool:
        """A refusal to stop may also mean that the instance is off: the caller looks."""
        if failure.code == "IncorrectInstanceState":
            return bool(dig(request.data, "Action") != "StopInstances")
        return failure.code.startswith(("IncorrectState", "RequestLimitExceeded", "Throttling"))

    def ask(self, action: str, data: Mapping[str, str]) -> str:
        return str(self.post("/", {"Action": action, "Version": "2016-11-15", **data}))

    def describe_interfaces(self, filters: Filters) -> list[str]:
        return split_at("networkInterfaceId", self.ask("DescribeNetworkInterfaces", number_filters(filters)))

    # ---- The address ----
    def list_interfaces(self, addresses: Sequence[str]) -> list[Interface]:
        """A private address may exist in several networks (VPC) of the customer."""
        found = [
            Interface(server, ip, value_of(each, "vpcId"), value_of(each, "macAddress"))
            for each in self.describe_interfaces({"addresses.private-ip-address": addresses})
            if (server := value_of(each, "instanceId"))
            for ip in re.findall(r"<privateIpAddress>([0-9.]+)</privateIpAddress>", each)
        ]
        if public := [ip for ip in addresses if all(each.ip != ip for each in found)]:
            instances = split_at("instanceId", self.ask("DescribeInstances", number_filters({"ip-address": public})))
            found += [Interface(value_of(each, "instanceId"), value_of(each, "ipAddress")) for each in instances]
        return found

    def find_holder(self, ip: str) -> str:
        if ":" in ip:
            raise Refused(f"{ip}: relais moves only IPv4 addresses at AWS")
        if not is_in(ip, *PRIVATE):
            return value_of(self.ask("DescribeAddresses", {"PublicIp.1": ip}), "instanceId")
        own = self.describe_interfaces({"attachment.instance-id": [self.own_server()]})
        if not own or not (network := value_of(own[0], "vpcId")):
            return ""
        holders = self.describe_interfaces({"addresses.private-ip-address": [ip], "vpc-id": [network]})
        return value_of(holders[0], "instanceId") if holders else ""

    def find_interface_near(self, server: str, ips: Sequence[str]) -> str:
        """An instance may have several interfaces: the one whose own address is most like these."""
        interfaces = [
            (value_of(each, "networkInterfaceId"), value_of(each, "privateIpAddress"))
            for each in self.describe_interfaces({"attachment.instance-id": [server]})
        ]
        for bits in range(32, 15, -1):
            for ip in ips:
                for interface, own in interfaces:
                    if is_in(ip, f"{own}/{bits}"):
                        return interface
        if len(interfaces) != 1:
            raise Refused(f"the instance {server} has no interface in a subnet with {' '.join(ips)}")
        return interfaces[0][0]

    def take(self, ip: str, server: str) -> bool:
        if is_in(ip, *PRIVATE):
            target = {"NetworkInterfaceId": self.find_interface_near(server, [ip]), "AllowReassignment": "true"}
            self.ask("AssignPrivateIpAddresses", {"PrivateIpAddress.1": ip, **target})
            return False
        elastic = self.ask("DescribeAddresses", {"PublicIp.1": ip})
        present = value_of(elastic, "networkInterfaceId") if value_of(elastic, "instanceId") == server else ""
        interface = present or self.id_of(
            f"interface of {server}", lambda: self.find_interface_near(server, self.list_node_addresses())
        )
        target = {"NetworkInterfaceId": interface, "AllowReassociation": "true"}
        self.ask("AssociateAddress", {"AllocationId": value_of(elastic, "allocationId"), **target})
        return False

    # ---- Power ----
    def read_power(self, server: str) -> Power:
        answer = self.ask("DescribeInstances", {"InstanceId.1": server})
        state = re.search(r"<instanceState>.*?<name>([\w-]+)</name>", answer, re.DOTALL | re.ASCII)
        return "off" if state and state[1] in ("stopped", "terminated") else "on"

    def switch(self, server: str, to: Power) -> None:
        if to == "on":
            self.ask("StartInstances", {"InstanceId.1": server})
        else:
            self.ask("StopInstances", {"InstanceId.1": server, "Force": "true", "SkipOsShutdown": "true"})
        self.await_power(server, to)


def value_of(xml: str, name: str) -> str:
    """That of the first element with this name, or ''."""
    found = re.search(f"<{name}>([^<]*)</{name}>", xml)
    return found[1] if found else ""


def split_at(name: str, xml: str) -> list[str]:
    """Returns the parts of an answer that begin with this element."""
    return [f"<{name}>{part}" for part in xml.split(f"<{name}>")[1:]]


def number_filters(filters: Filters) -> dict[str, str]:
    data = {}
    for number, (name, values) in enumerate(filters.items(), 1):
        data[f"Filter.{number}.Name"] = name
        data |= {f"Filter.{number}.Value.{at}": value for at, value in enumerate(values, 1)}
    return data


DRIVER = Aws
