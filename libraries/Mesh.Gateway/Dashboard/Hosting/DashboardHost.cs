using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Http;

namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>
/// Hosts the dashboard as a separate application within the gateway, with its own services, sessions and cookies. It is built on
/// its first request, so that it does not delay the node's start. Thread-safe.
/// </summary>
internal sealed class DashboardHost(IServiceProvider node) : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private Task<(WebApplication App, InnerServer Server)>? _built;
    private bool _stopped;

    /// <summary>The policies of the application around an embedded gateway; null for none. Set before the first request.</summary>
    internal DashboardPolicies? Policies { get; set; }

    /// <summary>Handles a request for one of the dashboard's pages.</summary>
    internal async Task AnswerAsync(HttpContext context)
    {
        if (Built() is not { } built)
        {
            await ProblemResponse.WriteAsync(context, new GatewayFault(
                StatusCodes.Status503ServiceUnavailable, "stopping", "This node is stopping. Open the dashboard of another node."));
            return;
        }

        await (await built).Server.AnswerAsync(context);
    }

    /// <summary>Closes the connections of all pages, because a closing gateway would wait for them. Later requests are refused.</summary>
    internal async Task StopAsync()
    {
        Task<(WebApplication App, InnerServer Server)>? built;
        lock (_gate)
        {
            (_stopped, built) = (true, _built);
        }

        if (built is not null)
        {
            using var timeout = new CancellationTokenSource(StopTimeout);
            await (await built.ConfigureAwait(false)).App.StopAsync(timeout.Token).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        if (_built is not null)
        {
            await (await _built.ConfigureAwait(false)).App.DisposeAsync().ConfigureAwait(false);
        }
    }

    private Task<(WebApplication App, InnerServer Server)>? Built()
    {
        lock (_gate)
        {
            return _stopped ? null : _built ??= Task.Run(BuildAsync);
        }
    }

    private async Task<(WebApplication App, InnerServer Server)> BuildAsync()
    {
        var server = new InnerServer();
        var app = DashboardApp.Build(node, server, Policies);
        await app.StartAsync();
        return (app, server);
    }
}
