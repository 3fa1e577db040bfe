using System.Net;
using System.Text.RegularExpressions;
using Mesh.Administration;
using Mesh.Identity;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Support;

/// <summary>A gateway whose dashboard shows three sample nodes, and a browser without scripts.</summary>
internal sealed partial class DashboardGateway : IAsyncDisposable
{
    private readonly GatewayHost _host;

    private DashboardGateway(GatewayHost host, RecordingQueryClient asked) => (_host, Asked) = (host, asked);

    public static string Reader { get; } = AccessToken.New();

    public static string Operator { get; } = AccessToken.New();

    public static string Invoker { get; } = AccessToken.New();

    /// <summary>Tokens for reading, for draining, and for neither.</summary>
    public static string Tokens { get; } = $$"""
        mesh.access.tokens.reader { hashes = ["{{AccessToken.HashOf(Reader)}}"], scopes = [mesh.read] }
        mesh.access.tokens.ops { hashes = ["{{AccessToken.HashOf(Operator)}}"], scopes = [mesh.operator] }
        mesh.access.tokens.invoker { hashes = ["{{AccessToken.HashOf(Invoker)}}"], scopes = ["mesh.invoke:*"] }
        """;

    public IServiceProvider Services => _host.Services;

    public Uri Address => _host.Address;

    /// <summary>What other nodes were asked.</summary>
    public RecordingQueryClient Asked { get; }

    public HttpClient Browser { get; private init; } = null!;

    public static async Task<DashboardGateway> StartAsync(string hocon = "", Action<IServiceCollection>? configure = null)
    {
        var (source, asked) = (new SampleSnapshotSource(SampleSnapshots.Of(3)), new RecordingQueryClient());
        var host = await GatewayHost.StartAsync(hocon: hocon, configure: services =>
        {
            services.AddSingleton<IClusterSnapshotSource>(source);
            services.AddSingleton<IMeshState>(new SampleState(() => source.Latest));
            services.AddSingleton<INodeQueryClient>(asked);
            configure?.Invoke(services);
        });
        var browser = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, CookieContainer = new CookieContainer() })
        {
            BaseAddress = host.Address,
        };
        browser.DefaultRequestHeaders.Add("Accept", "text/html,application/xhtml+xml");
        return new(host, asked) { Browser = browser };
    }

    /// <summary>Fills in a page's form, and submits it.</summary>
    public async Task<HttpResponseMessage> SubmitAsync(string page, string action, params (string Name, string Value)[] fields)
    {
        using var shown = await Browser.GetAsync(page);
        return await PostAsync(action, [("__RequestVerificationToken", TokenIn(await shown.Content.ReadAsStringAsync())), .. fields]);
    }

    public async Task<HttpResponseMessage> PostAsync(string action, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        return await Browser.PostAsync(action, form);
    }

    public Task<HttpResponseMessage> SignInAsync(string token, string to = "/") => SubmitAsync("/sign-in", "/sign-in", ("token", token), ("to", to));

    /// <summary>Returns the token by which a page's forms prove their origin.</summary>
    public static string TokenIn(string html) => FormToken().Match(html).Groups[1].Value;

    public async ValueTask DisposeAsync()
    {
        Browser.Dispose();
        await _host.DisposeAsync();
    }

    [GeneratedRegex("name=\"__RequestVerificationToken\" value=\"([^\"]+)\"")]
    private static partial Regex FormToken();
}
