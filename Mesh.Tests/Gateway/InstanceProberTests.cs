using System.Net;
using System.Net.Sockets;
using Mesh.Gateway.Forwarding;
using Mesh.Tests.Support;
using Mesh.Tests.Upstreams;
using Mesh.Upstreams;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Gateway;

/// <summary>Probes of an instance that accepts connections, and says nothing.</summary>
public sealed class InstanceProberTests : IDisposable
{
    private readonly TcpListener _silent = new(IPAddress.Loopback, 0);
    private readonly FakeTimeProvider _clock = new();
    private readonly UpstreamDefinition _upstream = new UpstreamDefinitions().Of("orders");

    public InstanceProberTests() => _silent.Start();

    public void Dispose() => _silent.Dispose();

    [Fact]
    public async Task TheChecksTimeoutIsNamedWhenItEndsTheProbe()
    {
        var probe = ProbeAsync("http", connectTimeout: "1m");
        _clock.Advance(_upstream.Check.Timeout);

        var result = await probe.WaitAsync(Patience);

        Assert.Equal((ProbeOutcome.TimedOut, _upstream.Check.Timeout), (result.End, result.Took));
        Assert.Contains($"{_upstream.Check.Timeout.TotalMilliseconds} ms", result.Found, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheConnectTimeoutIsNamedWhenItIsOverFirst()
    {
        var result = await ProbeAsync("https", connectTimeout: "50ms").WaitAsync(Patience); // ConnectTimeout includes the TLS handshake

        Assert.Equal(ProbeOutcome.TimedOut, result.End);
        Assert.Contains("connect timeout", result.Found, StringComparison.Ordinal);
    }

    private async Task<ProbeResult> ProbeAsync(string scheme, string connectTimeout)
    {
        var options = TestUpstreams.Options($"mesh.http.connect-timeout = {connectTimeout}");
        var instance = UpstreamDefinitions.Instance("one") with { Address = new Uri($"{scheme}://{_silent.LocalEndpoint}") };
        using var transport = new InstanceTransport(options.Http);
        return await new InstanceProber(transport, TestOptions.Of(), _clock).ProbeAsync(instance, _upstream);
    }
}
