using System.Text;
using Mesh.Gateway.Hosting;
using Mesh.Keys;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>Runs every path to an application's data against a filter and against <c>[Authorize]</c>.</summary>
[Collection(nameof(SecuredApp))]
public sealed class AccessPathTests(SecuredApp app)
{
    private const string Admin = "role=admin";
    private const string Clerk = "role=clerk";
    private const string Forbidden = "forbidden";

    /// <summary>The members that neither read nor change anything outside of their own key or instance.</summary>
    private static readonly string[] WithoutAccess =
    [
        "IMesh.WithContext", "IEvents.Unsubscribe", "IWorkflowContext.SleepAsync", "IWorkflowContext.SleepUntilAsync",
        "IWorkflowContext.ReceiveAsync", "IWorkflowContext.IsChanged", "IWorkflowContext.LoopAsync", nameof(MeshCallKind.Hook),
        "IWorkflowContext.ReceiveRequestAsync", "IWorkflowContext.SetView", "IWorkflowContext.RaceAsync",
    ];

    private static readonly Dictionary<string, AccessPath> Paths = new()
    {
        ["call"] = Checked("Request vault/write", user => user.Vault.Write().AsTask(), "IMesh.Get"),
        ["read"] = Checked("Request vault/read", user => user.Vault.Read().AsTask()),
        ["stream"] = Checked("Stream vault/stream", user => user.Vault.Stream().ToListAsync().AsTask()),
        ["query"] = Checked(
            "Query vault/query", user => user.Mesh.Query<IVault, Vault>().WithKeyPrefix(user.Key).CountAsync().AsTask(), "IMesh.Query"),
        ["HTTP call"] = Checked(
            "Request vault/write", user => user.SendAsync("POST services/vault/KEY/write"), "POST /v1/services/{service}/{key}/{method}"),
        ["HTTP read"] = Checked(
            "Request vault/read", user => user.SendAsync("GET services/vault/KEY/read"), "GET /v1/services/{service}/{key}/{method}"),
        ["HTTP stream"] = Checked("Stream vault/stream", user => user.SendAsync("POST services/vault/KEY/stream")),
        ["HTTP query"] = Checked(
            "Query vault/query", user => user.SendAsync("POST queries/vault", """{"keyPrefix":"KEY"}"""), "POST /v1/queries/{service}"),
        ["HTTP listener"] = Checked(
            "Listen salary-changed/listen", user => user.SendAsync("GET events/salary-changed/KEY"), "GET /v1/events/{topic}/{key}"),
        ["HTTP listener of a transient topic"] = Checked("Listen typing/listen", user => user.SendAsync("GET events/typing/KEY")),

        ["message"] = FilteredOnly("Message vault/write", user => user.TriggerAsync("message")),
        ["reminder"] = FilteredOnly("Reminder vault/write", user => user.TriggerAsync("reminder")),
        ["timer"] = FilteredOnly("Timer vault/write", user => user.TriggerAsync("timer")),
        ["event"] = FilteredOnly("Event vault/onOpened", user => user.TriggerAsync("publish")),
        ["send"] = FilteredOnly("Send.Message vault from vault", user => user.TriggerAsync("message"), "IMessages.To"),
        ["publish"] = FilteredOnly("Send.Publish opened from vault", user => user.TriggerAsync("publish"), "IEvents.Publish"),
        ["transient publish"] = FilteredOnly(
            "Send.Publish typing from ", user => user.Mesh.PublishAsync(user.Key, new Typing("anna")).AsTask(), "IMesh.PublishAsync"),
        ["subscribe"] = FilteredOnly("Send.Subscribe audited from vault", user => user.TriggerAsync("subscribe"), "IEvents.Subscribe"),
        ["durable send"] = Checked(
            "Send.Message vault from ",
            user => user.SendDurablyAsync(messages => messages.To<IVault>(user.Key).Send(vault => vault.Write())),
            "IMesh.SendAsync"),
        ["durable workflow start"] = Checked(
            "Send.Message payout from ",
            user => user.Mesh.SendAsync(messages => messages.To<IPayout>(user.Key).Send(payout => payout.StartAsync("x"))).AsTask()),
        ["durable workflow signal"] = Checked("Send.Message job from ", user => user.SendToJobAsync(job => job.Approve(new(1)))),
        ["durable workflow cancel"] = Checked("Send.Message job from ", user => user.SendToJobAsync(job => job.CancelAsync())),
        ["durable send in a step"] = Checked("Send.Message vault from ", user => user.RunWorkflowAsync("send in a step")),
        ["durable publish"] = FilteredOnly(
            "Send.Publish opened from ", user => user.SendDurablyAsync(messages => messages.Publish(user.Key, new Opened(1)))),

        ["job"] = Checked(
            "Send.Message errand from ", user => user.SendErrandAsync(jobs => jobs.Enqueue<IErrand>(errand => errand.Run())), "IMessages.Enqueue"),
        ["job after a delay"] = Checked(
            "Send.Message errand from ",
            user => user.SendErrandAsync(jobs => jobs.EnqueueAfter<IErrand>(TimeSpan.FromDays(1), errand => errand.Run())),
            "IMessages.EnqueueAfter"),
        ["job at a time"] = Checked(
            "Send.Message errand from ",
            user => user.SendErrandAsync(jobs => jobs.EnqueueAt<IErrand>(TimeProvider.System.GetUtcNow().AddDays(1), errand => errand.Run())),
            "IMessages.EnqueueAt"),
        ["job with a chosen ID"] = Checked(
            "Send.Message errand from ",
            user => user.SendErrandAsync(jobs => jobs.Job<IErrand>(user.Key).Enqueue(errand => errand.Run())),
            "IMessages.Job"),

        // Only the receiver knows the call that is canceled, so it applies [Authorize] after the send. DelayedAccessTests covers that.
        ["job cancellation"] = FilteredOnly(
            "Send.Message errand from ",
            user => user.SendErrandAsync(jobs => jobs.CancelJob<IErrand>(JobKeys.BindToService($"mesh-job-{Guid.NewGuid():N}", "errand"))),
            "IMessages.CancelJob"),

        ["workflow start"] = Checked("Request job/start", user => user.Job.StartAsync("x").AsTask(), "IWorkflow.StartAsync"),
        ["workflow start with [Authorize] on RunAsync"] = Checked(
            "Request payout/start", user => user.Mesh.Get<IPayout>(user.Key).StartAsync("x").AsTask()),
        ["workflow signal"] = Checked("Request job/approve", user => user.OnStartedJobAsync(job => job.Approve(new(1)))),
        ["workflow request"] = Checked(
            "Request counter/ask",
            async user =>
            {
                await (user with { Claims = Admin }).Mesh.Get<ICounter>(user.Key).StartAsync("x");
                await user.Mesh.Get<ICounter>(user.Key).Ask(new(1));
            }),
        ["workflow cancel"] = Checked(
            "Request job/cancel", user => user.OnStartedJobAsync(job => job.CancelAsync()), "IWorkflow.CancelAsync"),
        ["workflow status"] = Checked("Request job/status", user => user.Job.GetStatusAsync().AsTask(), "IWorkflow.GetStatusAsync"),
        ["workflow wait"] = Checked("Request job/wait", user => user.Job.WaitAsync().AsTask(), "IWorkflow.WaitAsync"),
        ["workflow history"] = Checked("Request job/history", user => user.Job.GetHistoryAsync().AsTask(), "IWorkflow.GetHistoryAsync"),
        ["workflow step"] = Checked("Request vault/write", user => user.RunWorkflowAsync("step"), "IWorkflowContext.StepAsync"),
        ["workflow call"] = Checked(
            "Message vault/write", user => user.RunWorkflowAsync("call"), "IWorkflowContext.To", "IWorkflowTarget.CallAsync"),
        ["workflow child"] = Checked("Message payout/start", user => user.RunWorkflowAsync("child"), "IWorkflowContext.NewChild"),
        ["workflow send"] = FilteredOnly("Send.Message vault from runner", user => user.StartWorkflowAsync("send"), "IWorkflowTarget.Send"),
        ["workflow publish"] = FilteredOnly(
            "Send.Publish opened from runner", user => user.StartWorkflowAsync("publish"), "IWorkflowContext.Publish"),

        // The manual names these paths as unchecked. Only code in the cluster and operators can use them.
        ["listener in the cluster"] = Unchecked(
            user => user.Mesh.ListenAfter<SalaryChanged>(user.Key, after: 0).FirstAsync().AsTask(), "IMesh.Listen", "IMesh.ListenAfter"),
        ["operator's workflow commands"] = Unchecked(
            async user =>
            {
                var operations = user.App.Services.GetRequiredService<IWorkflowOperations>();
                await operations.ListAsync("job", phase: null, user.Key, limit: 1, continuationToken: null, default);
                await operations.CountAsync("job", WorkflowPhase.Running, default);
                await operations.GetStatusAsync("job", user.Key, default);
                await operations.GetHistoryAsync("job", user.Key, after: 0, limit: 1, default);
                await operations.ResumeAsync("job", user.Key, default);
                await operations.TerminateAsync("job", user.Key, reason: null, default);
                await operations.CancelAsync("job", user.Key, default);
                Assert.False(await operations.CanRetryAsync("job", user.Key, default));
                await operations.ListRetryingAsync("job", user.Key, limit: 1, continuationToken: null, default);
                Assert.Equal(
                    "not-retryable", (await Assert.ThrowsAsync<MeshException>(() => operations.RetryAsync("job", user.Key, default))).Code);
                Assert.Equal(
                    "unknown-limit", (await Assert.ThrowsAsync<MeshException>(() => operations.GetLimitAsync("none", 1, default))).Code);
            },
            "IWorkflowOperations.ListAsync", "IWorkflowOperations.CountAsync", "IWorkflowOperations.GetStatusAsync",
            "IWorkflowOperations.GetHistoryAsync", "IWorkflowOperations.ResumeAsync", "IWorkflowOperations.TerminateAsync",
            "IWorkflowOperations.CancelAsync", "IWorkflowOperations.ListRetryingAsync", "IWorkflowOperations.RetryAsync",
            "IWorkflowOperations.GetLimitAsync", "IWorkflowOperations.CanRetryAsync"),
    };

    public static TheoryData<string> PathNames => [.. Paths.Keys];

    [Theory]
    [MemberData(nameof(PathNames))]
    public async Task Path_RefusedByFilterOrPolicy_DoesNotReachTheData(string name)
    {
        var path = Paths[name];

        var allowed = await RunAsync(path, Admin, refuses: null);
        var filtered = await RunAsync(path, Admin, path.Operation ?? "*");
        var withoutRole = await RunAsync(path, Clerk, refuses: null);

        Assert.Equal(
            (Probe.Reached, path.Operation is null ? Probe.Reached : Probe.Filtered, path.IsAuthorized ? Forbidden : Probe.Reached),
            (allowed, filtered, withoutRole));
    }

    [Fact]
    public void Paths_ComparedWithTheApi_CoverEveryKindMemberAndRoute()
    {
        Type[] interfaces =
        [
            typeof(IMesh), typeof(IMessages), typeof(IEvents), typeof(IWorkflow<,>), typeof(IWorkflowContext), typeof(IWorkflowTarget<>),
            typeof(IWorkflowOperations),
        ];
        var members = interfaces.SelectMany(
            type => type.GetMethods().Where(method => !method.IsSpecialName).Select(method => $"{type.Name.Split('`')[0]}.{method.Name}"));
        var routes =
            from endpoint in app.Services.GetRequiredService<EndpointDataSource>().Endpoints
            from source in endpoint.Metadata.GetMetadata<EmbeddedGateway>()?.Routes ?? []
            from route in source.Endpoints.Cast<RouteEndpoint>()
            from method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["ANY"]
            select $"{method} {route.RoutePattern.RawText}";
        var kinds = Enum.GetNames<MeshCallKind>().Concat(Enum.GetNames<MeshSendKind>().Select(kind => $"Send.{kind}"));

        var covered = Paths.Values.SelectMany(path => path.Covers.Concat(path.Operation?.Split(' ').Take(1) ?? [])).Concat(WithoutAccess);

        Assert.Equal(members.Concat(routes).Concat(kinds).Distinct().Order(), covered.Distinct().Order());
    }

    [Theory]
    [InlineData(Admin, 200)]
    [InlineData(Clerk, 403)]
    [InlineData(null, 401)]
    public async Task Send_FromAnEndpointWithUser_GetsTheStatusOfTheCall(string? claims, int status) =>
        Assert.Equal(status, await app.SendAsync("POST /send", claims));

    [Fact]
    public async Task Send_InAStepThatAnAnonymousCallerHasStarted_IsRefused()
    {
        var admin = new User(app, $"{Guid.NewGuid()}", Admin);

        await app.SendAsync($"POST /open/v1/services/runner/{admin.Key}/start", customer: null, body: """{"input":"send in a step"}""");

        var refusal = await Assert.ThrowsAnyAsync<MeshException>(
            async () => await admin.Mesh.Get<IRunner>(admin.Key).GetResultAsync(CancellationToken.None));
        Assert.Equal("unauthenticated", refusal.Code);
    }

    [Fact]
    public async Task WorkflowSend_RefusedByFilter_BlocksTheInstance()
    {
        var user = new User(app, $"{Guid.NewGuid()}", Admin);
        app.Probes[user.Key] = new("Send.Message vault from runner");

        await user.Mesh.Get<IRunner>(user.Key).StartAsync("send");

        var status = await user.Mesh.Get<IRunner>(user.Key).GetStatusAsync();
        Assert.Equal((WorkflowPhase.Blocked, "send-refused", 0), (status.Phase, status.Error?.Code, await user.Vault.Read()));
    }

    [Theory]
    [InlineData(
        "mesh call vault KEY trigger {\"how\":\"message\"}",
        "Request vault/trigger", "Send.Message vault from vault", "Message vault/write")]
    [InlineData("workflows start runner KEY \"call\"", "Request runner/start", "Message vault/write")]
    public async Task OperatorCommand_AndTheWorkThatFollows_AreMarkedForFilters(string command, params string[] expected)
    {
        var key = $"{Guid.NewGuid()}";
        var probe = app.Probes[key] = new(refuses: null);

        var run = await app.RunPbmAsync(command.Replace("KEY", key, StringComparison.Ordinal));

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(Probe.Reached, await probe.Outcome.Task.WaitAsync(Patience));
        Assert.Equal(expected, probe.ByOperator);
    }

    [Theory]
    [InlineData("on:opened", """{"key":"a","value":{"number":1}}""")]
    [InlineData("onOpened", """{"opened":{"number":1}}""")]
    public async Task EventHandler_CalledOverHttp_IsAnUnknownMethod(string method, string body)
    {
        var payload = TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(body));

        var atGateway = await app.SendAsync($"POST /open/v1/services/vault/a/{method}", Admin, body: body);
        var atOwner = await app.Services.GetRequiredService<MeshClient>()
            .SendAsync("vault", "a", payload, new() { IsExternal = true }, default);

        Assert.Equal((404, Reason.UnknownMethod), (atGateway, atOwner.Reason));
    }

    [Theory]
    [InlineData("opened", Clerk, 200)]
    [InlineData("audited", Admin, 403)]
    [InlineData("salary-changed", Admin, 200)]
    [InlineData("salary-changed", Clerk, 403)]
    [InlineData("salary-changed", null, 401)]
    public async Task Listener_OfAnEndpointWithTopics_ReachesOnlyListedTopics(string topic, string? claims, int status) =>
        Assert.Equal(status, await app.SendAsync($"GET /listed/v1/events/{topic}/a", claims));

    [Theory]
    [InlineData("opened")]
    [InlineData("typing")]
    public async Task Listener_OfAnEndpointWithoutTopics_IsRefused(string topic) =>
        Assert.Equal(403, await app.SendAsync($"GET /default/v1/events/{topic}/a", $"{Admin} scope=orders"));

    private static AccessPath Checked(string operation, Func<User, Task> run, params string[] covers) => new(operation, true, run, covers);

    private static AccessPath FilteredOnly(string operation, Func<User, Task> run, params string[] covers) =>
        new(operation, false, run, covers);

    private static AccessPath Unchecked(Func<User, Task> run, params string[] covers) => new(null, false, run, covers);

    private async Task<string> RunAsync(AccessPath path, string claims, string? refuses)
    {
        var user = new User(app, $"{Guid.NewGuid()}", claims);
        if (path.Operation is null) // the data must exist before the filter refuses everything
        {
            await user.Vault.Trigger("salary");
            await (user with { Claims = Admin }).Job.StartAsync("x");
        }

        var probe = app.Probes[user.Key] = new(refuses);
        try
        {
            await path.Run(user).WaitAsync(Patience);
            return Probe.Reached;
        }
        catch (MeshException refusal) when (refusal.Code == Forbidden)
        {
            return probe.Outcome.Task.IsCompleted ? await probe.Outcome.Task : Forbidden;
        }
    }

    /// <param name="Operation">What the filter sees; null if filters do not run.</param>
    /// <param name="IsAuthorized">Whether <c>[Authorize]</c> applies.</param>
    /// <param name="Run">Uses the path. Throws a refusal if the data is not reached.</param>
    /// <param name="Covers">The members and routes that lead to the path.</param>
    private sealed record AccessPath(string? Operation, bool IsAuthorized, Func<User, Task> Run, string[] Covers);

    private sealed record User(SecuredApp App, string Key, string Claims)
    {
        public IMesh Mesh => App.Services.GetRequiredService<IMesh>().WithContext(MeshUser.From(SecuredApp.CreateUser(Claims)));

        public IVault Vault => Mesh.Get<IVault>(Key);

        public IJob Job => Mesh.Get<IJob>(Key);

        public async Task SendAsync(string line, string body = "{}")
        {
            line = line.Replace(" ", " /open/v1/", StringComparison.Ordinal).Replace("KEY", Key, StringComparison.Ordinal);
            var status = await App.SendAsync(line, Claims, body: body.Replace("KEY", Key, StringComparison.Ordinal));
            if (status == 403)
            {
                throw MeshException.Forbidden("The gateway has refused the request.");
            }

            Assert.InRange(status, 200, 204);
        }

        public async Task TriggerAsync(string how)
        {
            await Vault.Trigger(how);
            await WaitForWriteAsync();
        }

        public async Task SendDurablyAsync(Action<IOutgoingMessages> write)
        {
            await Mesh.SendAsync(write);
            await WaitForWriteAsync();
        }

        public Task SendErrandAsync(Action<IOutgoingMessages> write)
        {
            App.Probes["errand"] = App.Probes[Key];
            return Mesh.SendAsync(write).AsTask();
        }

        public Task SendToJobAsync(Func<IJob, ValueTask> call) =>
            OnStartedJobAsync(_ => Mesh.SendAsync(messages => messages.To<IJob>(Key).Send(call)));

        public async Task StartWorkflowAsync(string how)
        {
            await Mesh.Get<IRunner>(Key).StartAsync(how);
            await WaitForWriteAsync();
        }

        public async Task RunWorkflowAsync(string how)
        {
            await Mesh.Get<IRunner>(Key).StartAsync(how);
            await Mesh.Get<IRunner>(Key).GetResultAsync(CancellationToken.None);
        }

        public async Task OnStartedJobAsync(Func<IJob, ValueTask> call)
        {
            await (this with { Claims = Admin }).Job.StartAsync("x");
            await call(Job);
        }

        private async Task WaitForWriteAsync()
        {
            if (await App.Probes[Key].Outcome.Task != Probe.Reached)
            {
                throw MeshException.Forbidden("The filter has refused the background work.");
            }
        }
    }
}
