using Mesh.Tests.Support;

namespace Mesh.Tests.Telemetry;

public sealed class TelemetryOptionsTests
{
    [Fact]
    public void NothingIsSentUnlessADeploymentSaysWhere() => Assert.Null(Assert.Single(TestPlans.Of(1, string.Empty)).Telemetry.Endpoint);

    [Fact]
    public void OfTheNodesOfOneProcessOneSendsItsSpans() =>
        Assert.Equal([true, false, false], TestPlans.Of(3, string.Empty).Select(plan => plan.Telemetry.Traces));

    [Theory]
    [InlineData("grpc", "http://c:4317", "http://c:4317/")]
    [InlineData("http", "http://c:4318", "http://c:4318/v1/traces")]
    [InlineData("http", "https://c/otlp/", "https://c/otlp/v1/traces")]
    public void TheEndpointIsThatOfTheProtocol(string protocol, string given, string used)
    {
        var plan = Assert.Single(TestPlans.Of(1, $"mesh.telemetry.otlp {{ endpoint = \"{given}\", protocol = {protocol} }}"));

        Assert.Equal(new Uri(used), plan.Telemetry.EndpointOf("traces"));
    }

    [Theory]
    [InlineData("otlp.endpoint = \"collector:4317\"", "mesh.telemetry.otlp.endpoint is collector:4317", "http:// or https://", "empty")]
    [InlineData("otlp.protocol = thrift", "mesh.telemetry.otlp.protocol is thrift", "grpc or http")]
    [InlineData("traces.sample = 2", "mesh.telemetry.traces.sample is 2", "0 to 1")]
    [InlineData("otlp.interval = 10ms", "mesh.telemetry.otlp.interval is 10ms", "1s to 1h")]
    public void ABadValueIsAFault(string hocon, params string[] fault) =>
        Mentions.Each(TestPlans.Read(1, $"mesh.telemetry {{ {hocon} }}").Faults.Select(TestDeployment.WithoutOrigin), fault);
}
