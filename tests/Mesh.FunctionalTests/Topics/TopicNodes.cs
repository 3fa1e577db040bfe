using Akka.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Topics;

public enum TopicKind
{
    Stored,
    InMemory,
    Transient,
}

/// <summary>Web applications in one cluster that publish <see cref="Token"/>. The first application is the only seed.</summary>
internal sealed class TopicNodes(TopicKind kind) : IAsyncDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-topics");
    private readonly int _seedPort = Ports.Free();
    private readonly List<WebApplication> _apps = [];

    [MeshService("writer")]
    internal interface IWriter
    {
        ValueTask Write(string topicKey, Token token);
    }

    public IMesh Mesh => _apps[0].Services.GetRequiredService<IMesh>();

    public string Url => $"{_apps[0].Urls.Single()}/mesh";

    public EventRecorder Log { get; } = new();

    private string Service => kind == TopicKind.Transient ? TopicKey.TransientService : TopicKey.Service;

    /// <summary>Completes when the new node and the seed have each other on their rings.</summary>
    public async Task<WebApplication> StartAsync(string name, Action<WebApplication>? map = null)
    {
        var store = kind == TopicKind.Stored ? $"store = sqlite, directory = \"{_directory.FullName.EscapeForHocon()}\"" : "store = memory";
        var settings = ConfigurationFactory.ParseString($$"""
            mesh {
              node { name = {{name}}, hostname = 127.0.0.1, port = {{(_apps.Count == 0 ? _seedPort : Ports.Free())}}, data-port = 0 }
              node.seeds = ["127.0.0.1:{{_seedPort}}"]
              state { {{store}} }
              drain.announce = 0ms
            }
            petabridge.cmd.port = {{Ports.Free()}}
            {{LimitsAndDetection}}
            """);
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<ProcessExitCode, PrivateExitCode>();
        builder.Services.AddMesh(
            settings, mesh => (kind == TopicKind.Transient ? mesh.AddTransientTopic<Token>() : mesh).AddService<IWriter, Writer>());
        var app = builder.Build();
        _apps.Add(app);
        app.MapMeshServices("/mesh").AllowAnonymous().WithTopics(typeof(Token));
        map?.Invoke(app);
        await Task.Run(() => app.StartAsync()).WaitAsync(Patience);
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
        await Eventually.Async(
            () => new[] { app, _apps[0] }.All(node => FindService(node, Service)?.Members.Any(member => member.Name == name) == true),
            () => $"{name} has not joined",
            Patience);
        return app;
    }

    public string FindTopicKey(string owner) => FindKey(Service, "token/", owner);

    public IWriter GetWriter(string owner) => Mesh.Get<IWriter>(FindKey("writer", "", owner));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_apps.Where(app => !app.Lifetime.ApplicationStopping.IsCancellationRequested).Select(app => app.StopAsync()));
        await Task.WhenAll(_apps.Select(app => app.DisposeAsync().AsTask()));
        _directory.Delete(recursive: true);
    }

    private static ServiceView? FindService(WebApplication app, string service) =>
        app.Services.GetRequiredService<IMeshState>().View.Services.GetValueOrDefault(service);

    private string FindKey(string service, string prefix, string owner)
    {
        var view = FindService(_apps[0], service)!;
        return Enumerable.Range(0, 1_000).Select(number => $"{number}")
            .First(key => view.Members[view.Ring.OwnerAt(Ring.PositionOf(prefix + key))].Name == owner);
    }

    private sealed class PrivateExitCode : ProcessExitCode
    {
        public override int Value { get; set; }
    }

    [MeshTopic("token")]
    internal sealed record Token(int Number, string Padding = "");

    internal sealed class Writer(IEvents events) : IWriter
    {
        public ValueTask Write(string topicKey, Token token)
        {
            events.Publish(topicKey, token);
            return default;
        }
    }
}
