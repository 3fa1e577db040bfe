using System.Net;
using System.Security.Claims;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>What <c>MapMeshServices</c> exposes needs a filter or an attribute. All HTTP requests stay in memory.</summary>
public sealed class AccessRuleTests : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-access-rules");
    private readonly List<WebApplication> _apps = [];
    private readonly int _seedPort = Ports.Free();

    [MeshService("notes")]
    [AllowHttpQueries]
    public interface INotes
    {
        ValueTask Write();

        [ReadOnly]
        IAsyncEnumerable<int> Follow();

        [Authorize]
        ValueTask Erase();

        [MeshInternal]
        ValueTask Archive();
    }

    [MeshService("export")]
    public interface IExport
    {
        ValueTask Run();
    }

    [MeshService("review")]
    public interface IReview : IWorkflow<int, int>;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var app in Enumerable.Reverse(_apps))
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }

        _directory.Delete(recursive: true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_ExposedWithoutRule_FailsAndListsEverything(bool hasPolicy)
    {
        var app = Build(mesh => mesh.AddService<INotes, Notes>().AddService<IExport, Export>().AddWorkflow<IReview, Review>());
        var endpoint = app.MapMeshServices("/api").WithTopics(typeof(Written), typeof(Announced));
        if (hasPolicy)
        {
            endpoint.RequireAuthorization(policy => policy.RequireRole("customer"));
        }

        var refusal = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(app));

        Mentions.All(
            refusal.Message, "the queries of 'notes'", "the service 'export' (run)", "the service 'notes' (follow, write)", "the service 'review'",
            "the topic 'rule-written'", "AddFilter", "[Authorize]", "[AllowAnonymous]", "[MeshInternal]");
        Assert.DoesNotMatch("erase|archive|rule-announced|'mesh-", refusal.Message);
    }

    [Theory]
    [InlineData("filter")]
    [InlineData("attributes")]
    [InlineData("anonymous group")]
    public async Task Call_WithRule_IsAnswered(string rule)
    {
        var app = Build(mesh => _ = rule switch
        {
            "filter" => mesh.AddService<INotes, Notes>().AddFilter<Admission>(),
            "attributes" => mesh.AddService<INotes, SharedNotes>().AddWorkflow<IReview, ProtectedReview>().AddLimit("one", limit => limit.Concurrency = 1),
            _ => mesh.AddService<INotes, Notes>(),
        });
        var group = app.MapGroup("");
        group.MapMeshServices("/api").WithUser().WithTopics(typeof(Announced));
        if (rule == "anonymous group")
        {
            group.AllowAnonymous();
        }

        await StartAsync(app);

        Assert.Equal(HttpStatusCode.NoContent, (await PostAsync(app, "services/notes/a/write")).Status);
        Assert.Equal(HttpStatusCode.OK, (await PostAsync(app, "queries/notes")).Status);
    }

    [Fact]
    public async Task Call_OnlyAnotherNodeOffersTheService_NeedsTheRuleOfThatNode()
    {
        await StartAsync(Build(mesh => mesh.AddService<INotes, Notes>()));
        var gateway = Build(mesh => mesh.AddFilter<Admission>()); // a filter runs only on the node that has the service
        gateway.MapMeshServices("/api").WithUser();
        await StartAsync(gateway);

        foreach (var path in new[] { "services/notes/a/write", "services/notes/a/follow", "queries/notes" })
        {
            var (status, body) = await PostAsync(gateway, path);

            Assert.Equal(HttpStatusCode.Forbidden, status);
            Mentions.All(body, "has no access rule", "AddFilter");
        }

        Assert.Equal(HttpStatusCode.NoContent, (await PostAsync(gateway, "services/notes/a/erase")).Status);
        await gateway.Services.GetRequiredService<IMesh>().Get<INotes>("a").Write();
    }

    [Fact]
    public async Task Start_AnonymousWorkflowWithProtectedRun_Fails()
    {
        var app = Build(mesh => mesh.AddWorkflow<IReview, AnonymousReview>());

        var refusal = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(app));

        Mentions.All(refusal.Message, "AnonymousReview", "overrides [Authorize]", "start");
    }

    [Fact]
    public void WithTopics_AuthorizationAttributeWithoutEffect_Fails()
    {
        var endpoint = Build(_ => { }).MapMeshServices("/api").AllowAnonymous();

        var refusal = Assert.Throws<MeshConfigurationException>(() => endpoint.WithTopics(typeof(Posted), typeof(Filtered), typeof(Announced)));

        Mentions.All(refusal.Message, "'rule-posted' overrides [Authorize]", "'rule-filtered' is an authorization filter of MVC");
        Assert.DoesNotContain("rule-announced", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task StartAsync(WebApplication app)
    {
        await Task.Run(() => app.StartAsync()).WaitAsync(Patience);
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
    }

    private static async Task<(HttpStatusCode Status, string Body)> PostAsync(WebApplication app, string path)
    {
        using var http = app.GetTestClient();
        using var body = new StringContent("{}");
        using var response = await http.PostAsync(new Uri($"/api/v1/{path}", UriKind.Relative), body);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private WebApplication Build(Action<MeshBuilder> configure)
    {
        var builder = WebApplication.CreateBuilder(
        [
            $"--Mesh:Node:Name=node{_apps.Count}", $"--Mesh:Node:Port={(_apps.Count == 0 ? _seedPort : Ports.Free())}", "--Mesh:Node:DataPort=0",
            $"--Mesh:Node:Seeds=127.0.0.1:{_seedPort}", "--Petabridge:Cmd:Port=0", $"--Mesh:State:Directory={_directory}",
            "--Mesh:Formation:Alone=on", "--Mesh:Drain:Announce=0ms", "--Mesh:Requests:DefaultDeadline=30s",
        ]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddAuthentication().AddJwtBearer();
        builder.AddMesh(configure);
        var app = builder.Build();
        app.Use((http, next) =>
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, "anna")], "test"));
            return next(http);
        });
        app.UseAuthorization();
        _apps.Add(app);
        return app;
    }

    [MeshTopic("rule-written")]
    public sealed record Written(int Count);

    [MeshTopic("rule-announced")]
    [AllowAnonymous]
    public sealed record Announced(int Count);

    [MeshTopic("rule-posted")]
    [AllowAnonymous]
    public record Posted;

    [Authorize(Roles = "admin")]
    public sealed record PostedToAdmins : Posted;

    [MeshTopic("rule-filtered")]
    [Microsoft.AspNetCore.Mvc.RequireHttps]
    public sealed record Filtered;

    [AllowAnonymous]
    public sealed class AnonymousReview : IWorkflowDefinition<int, int>
    {
        [Authorize(Roles = "admin")]
        public Task<int> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) => Task.FromResult(input);
    }

    public class Notes(IState<Tally> state) : INotes
    {
        public ValueTask Write()
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            return default;
        }

        public IAsyncEnumerable<int> Follow() => AsyncEnumerable.Range(0, 1);

        public ValueTask Erase() => Write();

        public ValueTask Archive() => Write();
    }

    [AllowAnonymous]
    public sealed class SharedNotes(IState<Tally> state) : Notes(state), INotes
    {
        [AllowAnonymous]
        ValueTask INotes.Erase() => Erase();
    }

    public sealed record Tally
    {
        public int Count { get; init; }
    }

    public sealed class Export : IExport
    {
        public ValueTask Run() => default;
    }

    public sealed class Review : IWorkflowDefinition<int, int>
    {
        public Task<int> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) => Task.FromResult(input);
    }

    public sealed class ProtectedReview : IWorkflowDefinition<int, int>
    {
        [Authorize]
        public Task<int> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) => Task.FromResult(input);
    }

    public sealed class Admission : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);
    }
}
