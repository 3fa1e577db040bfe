using System.Net;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests.Recipes;

/// <summary>Runs the text of the guides on workflows, jobs and reminders. Summer time in Europe begins on the third night.</summary>
public sealed class RecipeTests : IAsyncLifetime
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly RequestOptions External = new() { IsExternal = true };

    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2027, 3, 25, 12, 0, 0, TimeSpan.Zero));
    private readonly FakeSystems _systems = new();
    private MeshTestCluster _cluster = null!;

    private delegate Task<string> Snippet(IWorkflowContext context, CancellationToken cancellationToken);

    [MeshService("snippet")]
    internal interface ISnippet : IWorkflow<string, string>, IWorkflowControl<string>
    {
        ValueTask Pay(Payment payment);
    }

    private (int Calls, int Distinct) Counts => (_systems.Calls.Count, _systems.Calls.Distinct().Count());

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task Order_UnlessItIsPaid_ReleasesItsStock()
    {
        await StartAsync(AddOrders);
        _systems.Failure = call => call == 1 ? new IOException() : null;
        var (paid, cancelled, unpaid) = (_cluster.Get<IOrder>("1"), _cluster.Get<IOrder>("2"), _cluster.Get<IOrder>("3"));
        await paid.StartAsync(new("tea", 1));
        await cancelled.StartAsync(new("tea", 2));
        await unpaid.StartAsync(new("tea", 4));

        await paid.Pay(new(500));
        await cancelled.CancelAsync();

        Assert.Equal(new Parcel("tea"), (await _cluster.RunToEnd(paid)).Result);
        Assert.Equal(WorkflowPhase.Cancelled, (await _cluster.RunToEnd(cancelled)).Phase);
        Assert.Equal("unpaid", (await _cluster.RunToEnd(unpaid)).Error?.Code);
        Assert.Equal((1, (2, 1)), (await _cluster.Get<IStock>("tea").Reserved(), Counts));
    }

    [Fact]
    public async Task Schedule_WhenSummerTimeBegins_StartsOneInstanceEachNight()
    {
        await StartAsync(mesh => AddOrders(mesh.AddService<IRestock, RestockService>()));
        await _cluster.Get<IRestock>("tea").Enable();

        foreach (var due in new[] { "26T00", "27T00", "28T00", "28T23", "29T23" })
        {
            _clock.Advance(Day);
            var order = _cluster.Get<IOrder>($"tea/2027-03-{due}:00:00");
            await WaitAsync(async () => (await order.GetStatusAsync()).Phase == WorkflowPhase.Running);
        }

        Assert.Equal(5, await _cluster.Query<IOrder, WorkflowInfo>().CountAsync());
        await AssertRefusedAsync("unknown-method", () => _cluster.Get<IRestock>("tea", External).Order());
    }

    [Fact]
    public async Task StepOptions_DuringAnOutage_AllowFiveAttemptsWithOneKey()
    {
        _systems.Failure = _ => new IOException();
        var instance = await StartSnippetAsync((context, token) => ShipAsync(context, new("tea", 1), token));

        Assert.Equal(("step-failed", (5, 1)), ((await _cluster.RunToEnd(instance)).Error?.Code, Counts));
    }

    [Fact]
    public async Task Charge_AfterAServerError_RepeatsTheSameRequest()
    {
        using var http = _systems.CreateClient();
        var payment = new Payment(500);
        var instance = await StartSnippetAsync(async (context, _) =>
        {
#pragma warning disable CA2016 // the recipe has no token
            // recipe: docs/guides/workflows.md
            await context.StepAsync("charge", async step =>
            {
                using var request = new HttpRequestMessage(HttpMethod.Post, "charges") { Content = JsonContent.Create(payment) };
                request.Headers.Add("Idempotency-Key", step.Id);
                using var response = await http.SendAsync(request, step.CancellationToken);
                response.EnsureSuccessStatusCode();
            });
            // end recipe
#pragma warning restore CA2016
            return "charged";
        });

        Assert.Equal(("charged", (2, 1)), ((await _cluster.RunToEnd(instance)).Result, Counts));
    }

    [Theory]
    [InlineData(true, "1")]
    [InlineData(false, "unpaid")]
    public async Task Race_AgainstADeadline_ShipsOnlyAfterAPayment(bool pays, string outcome)
    {
        _clock.SetUtcNow(new(2030, 1, 31, 0, 0, 0, TimeSpan.Zero));
        Order[] orders = [new("tea", 1)];
        var instance = await StartSnippetAsync(async (context, cancellationToken) =>
        {
            // recipe: docs/guides/workflows.md
            var endOfMonth = new DateTimeOffset(2030, 2, 1, 0, 0, 0, TimeSpan.Zero);
            var winner = await context.RaceAsync(
                [
                    token => context.ReceiveAsync<Payment>("payment", token),
                    token => context.SleepUntilAsync("end of month", endOfMonth, token),
                ],
                cancellationToken);
            if (!winner.TryGetResult(out Payment? payment))
            {
                throw MeshException.Refused("unpaid", "No payment arrived in time.");
            }

            Parcel[] parcels = await Task.WhenAll(orders.Select(order => context.StepAsync(
                $"ship {order.Sku}",
                step => step.Services.GetRequiredService<ICarrier>().ShipAsync(order, step.Id, step.CancellationToken),
                cancellationToken)));
            // end recipe
            return $"{parcels.Length}";
        });

        await (pays ? instance.Pay(new(500)) : default);

        var status = await _cluster.RunToEnd(instance);
        Assert.Equal((outcome, pays ? 1 : 0), (status.Result ?? status.Error?.Code, Counts.Calls));
    }

    [Fact]
    public async Task FanOut_AfterAnOutage_NeedsOneRetry()
    {
        _systems.Failure = _ => MeshException.Refused("closed", "The carrier is closed.");
        Order[] orders = [.. Enumerable.Range(0, 30).Select(number => new Order($"{number}", 1))];
        var instance = await StartSnippetAsync(async (context, cancellationToken) =>
        {
            // recipe: docs/guides/workflows.md
            using var gate = new SemaphoreSlim(10);
            Parcel[] parcels = await Task.WhenAll(orders.Select(async order =>
            {
                await gate.WaitAsync();
                try
                {
                    return await context.StepAsync(
                        $"ship {order.Sku}",
                        step => step.Services.GetRequiredService<ICarrier>().ShipAsync(order, step.Id, step.CancellationToken),
                        cancellationToken);
                }
                finally
                {
                    gate.Release();
                }
            }));
            // end recipe
            return $"{parcels.Distinct().Count()}";
        });
        await _cluster.RunToEnd(instance);

        _systems.Failure = _ => null;
        await instance.RetryAsync();

        Assert.Equal(("30", (60, 30)), ((await _cluster.RunToEnd(instance)).Result, Counts));
    }

    [Fact]
    public async Task MonthlyLoop_WithEarlyPayments_TakesOneEachMonth()
    {
        var instance = await StartSnippetAsync(async (context, cancellationToken) =>
        {
            // recipe: docs/guides/workflows.md
            var paidMonths = await context.LoopAsync("months", 0, months => months < 12, async (round, months) =>
            {
                await round.ReceiveAsync<Payment>("payment", cancellationToken);
                await round.SleepAsync("month", TimeSpan.FromDays(30), cancellationToken);
                return months + 1;
            });
            // end recipe
            return $"{paidMonths}";
        });

        await Task.WhenAll(Enumerable.Range(0, 13).Select(cents => instance.Pay(new(cents)).AsTask()));

        var status = await _cluster.RunToEnd(instance);
        Assert.Equal(("12", 1, 360 * Day), (status.Result, status.UnreceivedSignals.Count, status.EndedAt - status.StartedAt));
    }

    [Theory]
    [InlineData(HttpStatusCode.BadGateway, null, "0112")]
    [InlineData(HttpStatusCode.BadRequest, "bad-request", "01")]
    public async Task Import_AfterAnError_ContinuesAtItsCheckpointUnlessTheFilterRefuses(HttpStatusCode error, string? code, string pages)
    {
        _systems.Failure = call => call == 2 ? new HttpRequestException("", null, error) : null;
        await StartAsync(mesh => mesh
            .AddWorkflow<IImport, ImportWorkflow>()
            .AddStepFilter<ClientErrorFilter>()
            .AddLimit("supplier", limit => limit.Concurrency = 20));
        var import = _cluster.Get<IImport>("1");

        await import.StartAsync(new("acme", 3));

        Assert.Equal(code, (await _cluster.RunToEnd(import)).Error?.Code);
        Assert.Equal(pages, string.Concat(_systems.Calls.Select(call => call.What)));
    }

    [Fact]
    public async Task TenantService_WorksFromStepServices_AndNamesThemInAConstructor()
    {
        await StartAsync(
            mesh => mesh.AddWorkflow<ISnippet, ReportWorkflow>().AddWorkflow<IJob, EagerReport>().AddStepFilter<TenantStepFilter>());
        foreach (var tenant in new[] { "acme", "globex" })
        {
            var report = _cluster.Get<ISnippet>($"{tenant}/1");
            await report.StartAsync("sales");
            Assert.Equal($"db-{tenant}", (await _cluster.RunToEnd(report)).Result);
        }

        var eager = _cluster.Get<IJob>("acme/1");
        await eager.StartAsync("sales");
        Assert.Contains("step.Services", (await eager.GetStatusAsync()).Error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bid_WithInvalidIncreases_NeverFalls()
    {
        await StartAsync(mesh => mesh.AddWorkflow<IBid, BidWorkflow>());
        var bid = _cluster.Get<IBid>("7");
        await bid.StartAsync(new("ann", 500));

        Assert.Equal(600, await bid.Raise(new(100)));
        await AssertRefusedAsync("bad-increase", async () => await bid.Raise(new(-1)));
        await AssertRefusedAsync("bad-increase", async () => await bid.Raise(new(int.MaxValue)));

        Assert.Equal(600, (await _cluster.RunToEnd(bid)).Result);
    }

    [Fact]
    public async Task Job_EnqueuedTwice_RunsOnce()
    {
        await StartAsync(node => node.AddWorkflow<ISendMail, SendMailWorkflow>().AddLimit("mail", limit => limit.Concurrency = 20));
        var mesh = _cluster.Nodes[0].Services.GetRequiredService<IMesh>();

        for (var sends = 0; sends < 2; sends++)
        {
            // recipe: docs/guides/workflow-steps.md
            var mail = new Mail("shop", "ann@example.com", "Welcome!");
            await mesh.SendAsync(messages => messages.To<ISendMail>("welcome/ann").Send(instance => instance.StartAsync(mail)));
            // end recipe
            await _cluster.RunToEnd(_cluster.Get<ISendMail>("welcome/ann"));
        }

        Assert.Equal(1, Counts.Calls);
    }

    [Fact]
    public async Task RetryOfAllJobs_BesideATerminatedJob_RunsThoseThatFailedOrTimedOut()
    {
        await StartAsync(node => node.AddWorkflow<ISendMail, SendMailWorkflow>().AddLimit("mail", limit => limit.Concurrency = 20));
        _systems.Failure = call => call == 1 ? MeshException.Refused("full", "The mailbox is full.") : null;
        var (mesh, notBefore) = (_cluster.Nodes[0].Services.GetRequiredService<IMesh>(), _clock.GetUtcNow() + (3 * Day));
        var (terminated, failed, late) = (_cluster.Get<ISendMail>("a"), _cluster.Get<ISendMail>("b"), _cluster.Get<ISendMail>("c"));
        await terminated.StartAsync(new("shop", "ann", "", notBefore));
        await terminated.TerminateAsync();
        await failed.StartAsync(new("shop", "ben", ""));
        await _cluster.RunToEnd(failed);
        await late.StartAsync(new("shop", "cleo", "", notBefore), new() { Timeout = 2 * Day });
        await _cluster.RunToEnd(late);

        // recipe: docs/guides/workflow-steps.md
        WorkflowPhase[] unsuccessful = [WorkflowPhase.Failed, WorkflowPhase.Terminated];
        await foreach (var (key, _) in mesh.Query<ISendMail, WorkflowInfo>().Where(instance => unsuccessful.Contains(instance.Phase)))
        {
            try
            {
                await mesh.Get<ISendMail>(key).RetryAsync();
            }
            catch (MeshException refusal) when (refusal.Code is "not-retryable" or "not-started")
            {
                // Somebody has terminated, cancelled, retried or deleted this instance.
            }
        }
        // end recipe

        await _cluster.RunToEnd(failed);
        Assert.True((await _cluster.RunToEnd(late)).EndedAt >= notBefore);
        Assert.Equal(["ben", "ben", "cleo"], _systems.Calls.Select(call => call.What));
    }

    [Fact]
    public async Task Reservation_After15Minutes_IsKeptOnlyIfItWasConfirmed()
    {
        await StartAsync(mesh => mesh.AddService<IReservation, ReservationService>());
        var (confirmed, expired) = (_cluster.Get<IReservation>("1"), _cluster.Get<IReservation>("2"));
        await confirmed.Reserve();
        await expired.Reserve();
        await confirmed.Confirm();

        _clock.Advance(TimeSpan.FromMinutes(15));
        await WaitAsync(() => Task.FromResult(_cluster.Database.Tables.Read(new("reservation", "2"))?.Stored.State is null));

        await AssertRefusedAsync("expired", expired.Confirm);
        await AssertRefusedAsync("taken", confirmed.Reserve);
        await AssertRefusedAsync("unknown-method", _cluster.Get<IReservation>("1", External).Release);
    }

    [Fact]
    public async Task StartReports_FirstCallFails_CallsAgain()
    {
        var report = new FailingOnceReport();
        await StartAsync(mesh => mesh.AddFake<IDailyReport>(report));
        using var starter = ActivatorUtilities.CreateInstance<StartReports>(_cluster.Nodes[0].Services);

        await starter.StartAsync(default);
        await WaitAsync(async () =>
        {
            await _cluster.Settle();
            _clock.Advance(TimeSpan.FromSeconds(1));
            return starter.ExecuteTask!.IsCompleted;
        });

        await starter.ExecuteTask!;
        Assert.InRange(report.Starts, 2, int.MaxValue);
    }

    [Fact]
    public async Task DailyReport_StartedTwiceAndRetried_HasOneKeyForEachEvening()
    {
        await StartAsync(mesh => mesh.AddService<IDailyReport, DailyReportService>());
        _systems.Failure = call => call == 1 ? new IOException() : null;
        for (var starts = 0; starts < 2; starts++)
        {
            using var starter = ActivatorUtilities.CreateInstance<StartReports>(_cluster.Nodes[0].Services);
            await starter.StartAsync(default);
            await starter.ExecuteTask!;
        }

        for (var calls = 2; calls <= 5; calls++)
        {
            _clock.Advance(Day);
            await WaitAsync(async () =>
            {
                _clock.Advance(TimeSpan.FromSeconds(1));
                await _cluster.Settle();
                return Counts.Calls >= calls;
            });
        }

        Assert.Equal(["25 18", "26 18", "27 18", "28 17"], _systems.Calls.Distinct().Select(call => call.What[8..13]));
        Assert.Equal(4, _systems.Calls.DistinctBy(call => call.Key).Count());
    }

    private static async Task<string> ShipAsync(
        IWorkflowContext context, Order order, CancellationToken cancellationToken)
    {
        // recipe: docs/guides/workflows.md
        var options = new StepOptions { MaxAttempts = 5, Timeout = TimeSpan.FromMinutes(1) };
        var parcel = await context.StepAsync(
            "ship",
            step => step.Services.GetRequiredService<ICarrier>().ShipAsync(order, step.Id, step.CancellationToken),
            options,
            cancellationToken);
        // end recipe
        return parcel.TrackingNumber;
    }

    private static void AddOrders(MeshBuilder mesh) => mesh.AddService<IStock, StockService>().AddWorkflow<IOrder, OrderWorkflow>();

    private static Task WaitAsync(Func<Task<bool>> condition) =>
        Eventually.Async(condition, () => "the reminder has not run", TimeSpan.FromMinutes(1));

    private static async Task AssertRefusedAsync(string code, Func<ValueTask> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<MeshException>(async () => await call())).Code);

    private async Task StartAsync(Action<MeshBuilder> configure, Snippet? snippet = null) =>
        _cluster = await MeshTestCluster.StartAsync(1, _clock, configure, new()
        {
            Timeout = TimeSpan.FromMinutes(1),
            Services = services => services
                .AddSingleton<ICarrier>(_systems)
                .AddSingleton<IMailer>(_systems)
                .AddSingleton<ISupplier>(_systems)
                .AddSingleton<IReportSender>(_systems)
                .AddSingleton(_ => snippet!)
                .AddScoped<CurrentTenant>()
                .AddScoped<TenantDatabase>(),
        });

    private async Task<ISnippet> StartSnippetAsync(Snippet snippet)
    {
        await StartAsync(mesh => mesh.AddWorkflow<ISnippet, SnippetWorkflow>(), snippet);
        var instance = _cluster.Get<ISnippet>("1");
        await instance.StartAsync("");
        return instance;
    }

    private sealed class SnippetWorkflow(Snippet snippet) : IWorkflowDefinition<string, string>
    {
        public Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
            snippet(context, cancellationToken);
    }

    private sealed class EagerReport(TenantDatabase database) : IWorkflowDefinition<string, string>
    {
        public Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
            context.StepAsync("read", _ => database.Name, cancellationToken);
    }

    private sealed class FailingOnceReport : IDailyReport
    {
        public int Starts { get; private set; }

        public ValueTask Start() => ++Starts == 1 ? throw new IOException() : default;

        public ValueTask Run(CancellationToken cancellation) => default;
    }
}
