using System.Security.Claims;
using System.Text;
using Akka.Configuration;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Gateway;

/// <summary>
/// An application with a real node and SQLite, <c>MapMesh</c> under <c>/mesh</c>, and <c>MapMeshServices</c> under <c>/api</c>. The headers
/// <c>User</c> and <c>Roles</c> stand for authentication.
/// </summary>
public sealed class UserFacingNode : IAsyncLifetime
{
    public const int StreamsPerCaller = 3;

    private readonly string _folder = Directory.CreateTempSubdirectory("mesh-user-facing").FullName;
    private readonly int[] _ports = Ports.Free(2);
    private WebApplication _app = null!;

    [MeshService("probe")]
    [AllowHttpQueries]
    public interface IProbe
    {
        /// <summary>Stores, publishes and returns the fingerprint of the key.</summary>
        ValueTask<string> Touch();

        ValueTask<string> Follow(MeshRef<IProbe> target);

        [ReadOnly]
        ValueTask<int> Measure(Size size);

        [ReadOnly]
        ValueTask<int> CountRoles();

        [ReadOnly]
        IAsyncEnumerable<int> Items();
    }

    public string Url => _app.Urls.Single();

    public IMesh Mesh => _app.Services.GetRequiredService<IMesh>();

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false, ResponseDrainTimeout = TimeSpan.Zero });

    internal EventRecorder Log { get; } = new();

    /// <summary>Returns a text for a key that no transport can change.</summary>
    public static string GetFingerprint(string key) => $"x{Convert.ToHexString(Encoding.UTF8.GetBytes(key))}x";

    public async Task InitializeAsync()
    {
        var settings = ConfigurationFactory.ParseString($$"""
            mesh {
              node { name = node1, port = {{_ports[0]}}, data-port = 0 }
              formation.alone = on
              state { store = sqlite, directory = "{{_folder.EscapeForHocon()}}" }
              gateway.limits.streams-per-caller = {{StreamsPerCaller}}
            }
            petabridge.cmd.port = {{_ports[1]}}
            {{Limits}}
            """);
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = "Development" });
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMesh(settings, mesh => mesh.AddService<IProbe, Probe>());
        _app = builder.Build();
        _app.Use(AuthenticateAsync);
        _app.MapMesh();
        _app.MapMeshServices("/api").AllowAnonymous().WithUser().WithTopics(typeof(Orders), typeof(Touched));
        await Task.Run(() => _app.StartAsync()).WaitAsync(Patience);
        await _app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
        Http.BaseAddress = new(Url);
    }

    public async Task DisposeAsync()
    {
        Http.Dispose();
        await Task.Run(() => _app.StopAsync());
        await _app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    internal static Task AuthenticateAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Headers["User"] is [{ } user])
        {
            var count = int.TryParse(context.Request.Headers["Roles"], out var given) ? given : 0;
            var roles = Enumerable.Range(0, count).Select(number => new Claim(ClaimTypes.Role, $"project-{number}"));
            context.User = new(new ClaimsIdentity([new("sub", user), new(ClaimTypes.Name, "A. Smith"), .. roles], "test"));
        }

        return next(context);
    }

    internal Task<ClientRun> RunPbmAsync(params string[] words) => ClientRun.Of([$"127.0.0.1:{_ports[1]}", .. words]);

    public sealed record Touched(string Fingerprint);

    public sealed record Size(string Unit, int Count)
    {
        public int Count { get; } = Count >= 0 ? Count : throw new ArgumentOutOfRangeException(nameof(Count));
    }

    public sealed record ProbeState
    {
        [Indexed]
        public string Fingerprint { get; init; } = "";
    }

    internal sealed class Probe(MeshKey key, IState<ProbeState> state, IEvents events, IMesh mesh, IMeshContext<MeshUser> user) : IProbe
    {
        public ValueTask<string> Touch()
        {
            state.Value = new() { Fingerprint = GetFingerprint(key.Value) };
            events.Publish(new Touched(state.Value.Fingerprint));
            return new(state.Value.Fingerprint);
        }

        public ValueTask<string> Follow(MeshRef<IProbe> target) => mesh.Get(target).Touch();

        public ValueTask<int> Measure(Size size) => new(size.Count);

        public ValueTask<int> CountRoles() => new(user.Value.ToPrincipal().FindAll(ClaimTypes.Role).Count());

        public IAsyncEnumerable<int> Items() => AsyncEnumerable.Range(0, 3);
    }

    [MeshTopic("orders")]
    private sealed record Orders;
}
