using CsCheck;
using Mesh.Gateway.Dashboard.StoredState;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Mesh.Tests.Gateway.UserFacingNode;

namespace Mesh.Tests.Gateway;

/// <summary>A key is the same on every path to it.</summary>
public sealed class KeyTransportTests(UserFacingNode node) : IClassFixture<UserFacingNode>
{
    /// <summary>Texts that URLs, JSON, HTML or command lines give a meaning.</summary>
    private static readonly string[] Parts =
    [
        "a", "A", "/", "%", "%20", "%2F", "%2f", "%25", "%41", "%00", "%2E", "%C3%A9", "%ff", " ", "+", "?", "#", "&", "=", ";", ":", ".", "..",
        "\\", "\"", "'", "<b>", "{x}", "$", "@", "-", "--", "*", "\t", "\n", "\u007f", "\u00e9", "e\u0301", "\u200f", "\ufeff", "\U0001F600",
    ];

    /// <summary>The two dot segments cannot be part of a URL.</summary>
    private static readonly string[] Keys =
    [
        .. Parts.Concat(Gen.Int[0, Parts.Length - 1].Select(index => Parts[index])
                .Array[2, 5].Select(parts => string.Concat(parts)).Array[60].Seeded().Single())
            .Where(key => key is not ("." or ".."))
            .Distinct(),
    ];

    [Fact]
    public Task Key_ThroughIMesh_IsUnchanged() => AssertUnchangedAsync(key => node.Mesh.Get<IProbe>(key).Touch().AsTask());

    [Theory]
    [InlineData("/mesh")]
    [InlineData("/api")]
    public async Task Key_ThroughTheClient_IsUnchanged(string prefix)
    {
        await using var provider = CreateClient(node.Url + prefix);

        await AssertUnchangedAsync(key => provider.GetRequiredService<IMesh>().Get<IProbe>(key).Touch().AsTask());
    }

    [Theory]
    [InlineData("/mesh")]
    [InlineData("/api")]
    public Task Key_ThroughAnEmbeddedGateway_IsUnchanged(string prefix) => AssertUnchangedAsync(async key =>
    {
        var exact = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        using var response = await node.Http.PostAsync(new Uri($"{node.Url}{prefix}/v1/services/probe/{EscapeAll(key)}/touch", exact), null);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<string>())!;
    });

    [Fact]
    public async Task Key_ThroughTheStandaloneGateway_IsUnchanged()
    {
        await using var host = await GatewayHost.StartAsync();

        foreach (var escape in new Func<string, string>[] { Uri.EscapeDataString, EscapeAll })
        {
            await AssertUnchangedAsync(async key =>
            {
                using var response = await host.PostRawAsync($"/v1/services/visits/{escape(key)}/add");
                return host.Sent.TryDequeue(out var sent) ? GetFingerprint(sent.Key!) : $"{response.StatusCode}";
            });
        }
    }

    [Fact]
    public async Task Key_InAReference_IsUnchanged()
    {
        await using var provider = CreateClient($"{node.Url}/api");

        await AssertUnchangedAsync(key => provider.GetRequiredService<IMesh>().Get<IProbe>("origin").Follow(new(key)).AsTask());
    }

    [Fact]
    public async Task Key_OfATopic_IsUnchanged()
    {
        await using var provider = CreateClient($"{node.Url}/api");
        var users = 0;

        await AssertUnchangedAsync(async key =>
        {
            // The server notices only later that a listener has gone, so each one is another user.
            CurrentUser.Value = $"listener{users++}";
            using var patience = new CancellationTokenSource(Patience);
            await node.Mesh.Get<IProbe>(key).Touch();
            var received = await provider.GetRequiredService<IMesh>().ListenAfter<Touched>(key, 0, patience.Token).FirstAsync();
            return received.Value.Fingerprint;
        });
    }

    [Fact]
    public Task Key_ThroughPbm_IsUnchanged() => AssertUnchangedAsync(async key =>
    {
        var run = await node.RunPbmAsync("mesh", "call", "--", "probe", key, "touch");
        return run.ExitCode == 0 ? run.Output.Trim().Trim('"') : run.Error;
    });

    [Fact]
    public Task Key_InADashboardLink_IsUnchanged() => AssertUnchangedAsync(async key =>
    {
        var stored = await node.Mesh.Get<IProbe>(key).Touch();
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/mesh/{new KeyAddress("probe", key).Url}");
        request.Headers.Accept.ParseAdd("text/html");
        using var response = await node.Http.SendAsync(request);
        return (await response.Content.ReadAsStringAsync()).Contains(stored, StringComparison.Ordinal) ? stored : $"{response.StatusCode}";
    });

    private static AsyncLocal<string> CurrentUser { get; } = new();

    private static string EscapeAll(string key) => string.Concat(System.Text.Encoding.UTF8.GetBytes(key).Select(value => $"%{value:x2}"));

    private static ServiceProvider CreateClient(string url)
    {
        var services = new ServiceCollection();
        services.AddMeshClient(client => client.UseGateways(url))
            .ConfigurePrimaryHttpMessageHandler(() => new SocketsHttpHandler { UseProxy = false, ResponseDrainTimeout = TimeSpan.Zero })
            .ConfigureHttpClient(http => http.DefaultRequestHeaders.Add("User", CurrentUser.Value ?? "anna"));
        return services.BuildServiceProvider();
    }

    private static async Task AssertUnchangedAsync(Func<string, Task<string>> getFingerprint)
    {
        foreach (var key in Keys)
        {
            Assert.Equal((key, GetFingerprint(key)), (key, await getFingerprint(key)));
        }
    }
}
