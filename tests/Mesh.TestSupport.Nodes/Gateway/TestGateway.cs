using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Gateway.Configuration;
using Mesh.Primitives;

namespace Mesh.Tests.Support;

/// <summary>The options of a gateway, from the shipped defaults and a test's settings.</summary>
internal static class TestGateway
{
    public static GatewayOptions Options(int port = 1, int http2Port = 0, string hocon = "")
    {
        var settings = new SettingsReader(
            ConfigurationFactory.ParseString($"mesh.gateway {{ port = {port}, http2-port = {http2Port} }}\n{hocon}"),
            MeshConfig.Reference(_ => null));
        var options = GatewayOptions.Read(settings);
        Assert.Empty(settings.Faults);
        return options;
    }
}
