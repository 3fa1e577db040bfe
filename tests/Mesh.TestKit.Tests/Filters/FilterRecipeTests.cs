using System.ComponentModel.DataAnnotations;
using System.Security.Claims;
using System.Text.Json;
using Mesh.Storage;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests.Filters;

/// <summary>Runs the recipes of the guide on filters, on each path that they must cover.</summary>
public sealed class FilterRecipeTests
{
    private readonly FakeTimeProvider _clock = new();

    [MeshService("wallet")]
    public interface IWallet
    {
        ValueTask<int> Add(int cents);

        ValueTask Pay(string key);

        ValueTask Reset();

        [ReadOnly]
        IAsyncEnumerable<int> List(int failsAt);
    }

    [MeshService("export")]
    public interface IExport
    {
        ValueTask Run();
    }

    // recipe: docs/guides/filters.md
    [MeshService("prices")]
    public interface IPrices
    {
        [Authorize]
        [ReadOnly]
        ValueTask<int> Get();

        [Authorize(Roles = "admin")]
        ValueTask Set(int cents);
    }
    // end recipe

    [Fact]
    public async Task TenantFilter_SendWithoutTheKeysTenant_IsRefusedOnEveryPath()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddContext<Caller>().AddFilter<TenantFilter>().AddTransientTopic<Typing>());
        var (nobody, acme, globex) = (GetMesh(cluster), cluster.WithContext(new Caller("acme")), cluster.WithContext(new Caller("globex")));
        Func<IMesh, ValueTask>[] paths =
        [
            async mesh => await mesh.Get<IWallet>("acme/1").Add(1),
            mesh => mesh.SendAsync(messages => messages.To<IWallet>("acme/1").Send(wallet => wallet.Add(1))),
            mesh => mesh.SendAsync(messages => messages.Publish("acme/1", new Balance(1))),
            mesh => mesh.PublishAsync("acme/1", new Typing()),
            mesh => mesh.Get<IWallet>(mesh == acme ? "acme/2" : "globex/2").Pay("acme/1"),
        ];

        foreach (var path in paths)
        {
            Assert.Equal(
                ("unauthenticated", "forbidden", "ok"),
                (await TryAsync(() => path(nobody)), await TryAsync(() => path(globex)), await TryAsync(() => path(acme))));
        }

        await cluster.Settle();
        Assert.Equal(3, await acme.Get<IWallet>("acme/1").Add(0));
    }

    [Fact]
    public async Task TenantFilter_JobsOfTwoTenants_RunAndAreCanceledOnlyByTheirTenant()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddContext<Caller>().AddFilter<TenantFilter>());
        var (acme, globex) = (cluster.WithContext(new Caller("acme")), cluster.WithContext(new Caller("globex")));
        var (kept, canceled) = (await EnqueueAsync(acme), await EnqueueAsync(globex));

        Assert.Equal("unauthenticated", await TryAsync(async () => await EnqueueAsync(GetMesh(cluster))));
        Assert.Equal("forbidden", await TryAsync(() => globex.SendAsync(messages => messages.CancelJob<IWallet>(kept))));
        await globex.SendAsync(messages => messages.CancelJob<IWallet>(canceled));
        await cluster.Settle();
        _clock.Advance(TimeSpan.FromHours(1));
        await cluster.Settle();

        Assert.Equal((5, 0), (await acme.Get<IWallet>(kept).Add(0), await globex.Get<IWallet>(canceled).Add(0)));
        Assert.NotEqual(kept.Split('/')[1], canceled.Split('/')[1]);

        static async Task<string> EnqueueAsync(IMesh mesh)
        {
            var id = "";
            await mesh.SendAsync(
                messages => id = messages.EnqueueAfter<IWallet>(TimeSpan.FromHours(1), async wallet => await wallet.Add(5)),
                new() { MessageId = "invoice-17" });
            return id;
        }
    }

    [Fact]
    public void TenantFilter_SharedKeyEnqueuesForATenant_PrefersTheTenantOfTheCaller()
    {
        string?[] prefixes = [GetPrefix(new("acme")), GetPrefix(new("", HasAllTenants: true)), GetPrefix(null)];

        Assert.Equal("acme/ system/ system/", string.Join(' ', prefixes));

        static string? GetPrefix(Caller? caller) =>
            new TenantFilter(new FakeContext<Caller>(caller)).GetJobKeyPrefix(new(MeshSendKind.Message, "wallet", "1") { SenderKey = "system/billing" });
    }

    [Fact]
    public async Task ValidationFilter_CallOrStreamThrows_Refuses()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddFilter<ValidationFilter>());
        var wallet = cluster.Get<IWallet>("a");

        Assert.Equal("invalid", await TryAsync(async () => await wallet.Add(-1)));
        Assert.Equal("invalid", await TryAsync(async () => await wallet.List(failsAt: 0).CountAsync()));
        Assert.Equal("invalid", await TryAsync(async () => await wallet.List(failsAt: 2_500).CountAsync()));
    }

    [Fact]
    public async Task RetryFilter_ReplyIsLost_ChangesTheStateOnce()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddOutgoingFilter<RetryFilter>());
        var mesh = new FirstReplyIsLost((TypedServices.ProxyMesh)GetMesh(cluster));

        Assert.Equal((5, 10), (await mesh.Get<IWallet>("a").Add(5), await mesh.Get<IWallet>("a").Add(5)));
    }

    [Theory]
    [InlineData(false, "ok")]
    [InlineData(true, "unauthenticated")]
    public async Task Authorize_SendAsync_DecidesAsForACall(bool checksWithoutUser, string withoutUser)
    {
        await using var cluster = await StartAsync(mesh => mesh
            .AddService<IPrices, WalletService>()
            .AddAuthorization(options => options.CheckSendsWithoutUser = checksWithoutUser));

        Assert.Equal(
            (withoutUser, "ok", "forbidden"),
            (await SetAsync(GetMesh(cluster), 1), await SetAsync(As(cluster, "admin"), 2), await SetAsync(As(cluster, "clerk"), 3)));
        await cluster.Settle();
        Assert.Equal(2, await As(cluster, "clerk").Get<IPrices>("a").Get());

        static Task<string> SetAsync(IMesh mesh, int cents) =>
            TryAsync(() => mesh.SendAsync(messages => messages.To<IPrices>("a").Send(prices => prices.Set(cents))));
    }

    [Fact]
    public async Task Authorize_SenderLacksTheClass_IsCheckedOnDelivery()
    {
        var isWorker = false;
        await using var cluster = await MeshTestCluster.StartAsync(1, _clock, mesh => _ = isWorker
            ? mesh.AddService<IWallet, WalletService>()
            : mesh.Set("mesh.state.always-open", "on"));
        isWorker = true;
        await cluster.StartNode();

        foreach (var role in (string[])["clerk", "admin"])
        {
            await cluster.Get<IWallet>(role).Add(5);
            await As(cluster, role).SendAsync(messages => messages.To<IWallet>(role).Send(wallet => wallet.Reset()));
        }

        await cluster.Settle();
        Assert.Equal((5, 0), (await cluster.Get<IWallet>("clerk").Add(0), await cluster.Get<IWallet>("admin").Add(0)));
        Assert.Equal(WorkState.Failed, Assert.Single(cluster.Database.Tables.AllMail).Message.State);
    }

    [Fact]
    public async Task RefusalDetails_FromAFilterOfTheCaller_HaveTheJsonOfAReply()
    {
        await using var cluster = await StartAsync(mesh => mesh
            .ConfigureJson(json => json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower)
            .AddOutgoingFilter<ClosedFilter>()
            .AddTransientTopic<Typing>());
        Func<ValueTask>[] paths =
        [
            () => cluster.Get<IWallet>("a").Pay("closed"),
            () => cluster.Get<IWallet>("closed").Pay("a"),
            () => cluster.SendAsync(messages => messages.To<IWallet>("closed").Send(wallet => wallet.Add(1))),
            () => cluster.PublishAsync("closed", new Typing()),
        ];

        foreach (var path in paths)
        {
            var refusal = await Assert.ThrowsAsync<MeshException>(async () => await path());
            Assert.Equal("""{"opens_on":"Monday"}""", refusal.Details?.GetRawText());
        }
    }

    [Fact]
    public async Task KeyedParameter_OfATypeThatMeshBinds_ComesFromTheContainer()
    {
        await using var other = await StartAsync(_ => { });
        var messages = new FakeMessages();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddService<IWallet, WalletService>().AddService<IExport, ExportService>(),
            new() { Services = services => services.AddKeyedSingleton("eu", GetMesh(other)).AddKeyedSingleton<IMessages>("eu", messages) });

        await cluster.Get<IExport>("a").Run();

        Assert.Equal((5, 7, 1), (await other.Get<IWallet>("a").Add(0), await cluster.Get<IWallet>("a").Add(0), messages.Sent.Count));
    }

    private static IMesh GetMesh(MeshTestCluster cluster) => cluster.Nodes[0].Services.GetRequiredService<IMesh>();

    private static IMesh As(MeshTestCluster cluster, string role) =>
        cluster.WithContext(MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Role, role)], "test"))));

    private static async Task<string> TryAsync(Func<ValueTask> action)
    {
        try
        {
            await action();
            return "ok";
        }
        catch (MeshException error)
        {
            return error.Code;
        }
    }

    private Task<MeshTestCluster> StartAsync(Action<MeshBuilder> configure) =>
        MeshTestCluster.StartAsync(1, _clock, mesh => configure(mesh.AddService<IWallet, WalletService>()));

    // recipe: docs/guides/filters.md
    public sealed record Caller(string Tenant, bool HasAllTenants = false);

    public sealed class TenantFilter(IMeshContext<Caller> caller) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            // A key sets its own reminders and timers, and OnSend has checked messages and events.
            var isBackground = call.Kind is MeshCallKind.Message or MeshCallKind.Event or MeshCallKind.Reminder or MeshCallKind.Timer;
            if (!call.IsOperator && (!isBackground || call.IsWorkflowCall))
            {
                ThrowIfForeign(call.Key);
            }

            return next(call);
        }

        public void OnSend(MeshSend send)
        {
            // A key can send within its own tenant without a caller, as an activation hook does. All other code needs a caller.
            var isWithinTenant = send.SenderKey.Split('/') is [var tenant, _, ..]
                && send.Key.StartsWith($"{tenant}/", StringComparison.Ordinal);
            if (!send.IsOperator && !isWithinTenant && send.Key != send.SenderKey)
            {
                ThrowIfForeign(send.Key);
            }
        }

        // A job's ID is its key, so OnSend also keeps other tenants from canceling the job.
        public string? GetJobKeyPrefix(MeshSend send)
        {
            if (caller.TryGetValue(out var known) && !known.HasAllTenants)
            {
                return $"{known.Tenant}/";
            }

            if (send.SenderKey.Split('/') is [var tenant, _, ..])
            {
                return $"{tenant}/";
            }

            return send.IsOperator || known is not null ? null : throw MeshException.Unauthenticated("A job needs a caller.");
        }

        private void ThrowIfForeign(string key)
        {
            if (!caller.Value.HasAllTenants && !key.StartsWith($"{caller.Value.Tenant}/", StringComparison.Ordinal))
            {
                throw MeshException.Forbidden("The key belongs to another tenant.");
            }
        }
    }
    // end recipe

    // recipe: docs/guides/filters.md
    public sealed class ValidationFilter : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            try
            {
                await next(call);
            }
            catch (ValidationException exception)
            {
                throw MeshException.Refused("invalid", exception.Message);
            }
        }
    }
    // end recipe

    // recipe: docs/guides/filters.md
    public sealed class RetryFilter : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            try
            {
                await next(call);
            }
            catch (MeshException error) when (error.Outcome is Outcome.Unknown or Outcome.Unreachable)
            {
                await next(call);
            }
        }
    }
    // end recipe

    public sealed record Typing;

    public sealed record Balance(int Cents)
    {
        public Balance()
            : this(0)
        {
        }
    }

    private sealed class FirstReplyIsLost(TypedServices.ProxyMesh inner) : TypedServices.DelegatingMesh(inner)
    {
        private int _replies;

        public override async ValueTask<RequestResult> SendAsync(
            string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken)
        {
            var result = await base.SendAsync(service, key, payload, options, cancellationToken);
            return ++_replies == 1 ? result with { Outcome = Outcome.Unknown, Reason = Reason.ConnectionLost, Detail = "lost" } : result;
        }
    }

    private sealed class ClosedFilter : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            OnSend(new(MeshSendKind.Message, call.Service, call.Key));
            return next(call);
        }

        public void OnSend(MeshSend send)
        {
            if (send.Key == "closed")
            {
                throw MeshException.Refused("closed", "The wallet is closed.", new { OpensOn = DayOfWeek.Monday });
            }
        }
    }

    private sealed class ExportService([FromKeyedServices("eu")] IMesh eu, IMesh own, [FromKeyedServices("eu")] IMessages messages)
        : IExport
    {
        public async ValueTask Run()
        {
            await eu.Get<IWallet>("a").Add(5);
            await own.Get<IWallet>("a").Add(7);
            messages.To<IWallet>("a").Send(wallet => wallet.Add(1));
        }
    }

    private sealed class WalletService(IState<Balance> state, IMessages messages) : IWallet, IPrices
    {
        public ValueTask<int> Add(int cents) =>
            cents < 0 ? throw new ValidationException("Negative.") : new((state.Value = new(state.Value.Cents + cents)).Cents);

        public ValueTask Pay(string key)
        {
            messages.To<IWallet>(key).Send(wallet => wallet.Add(1));
            return default;
        }

        [Authorize(Roles = "admin")]
        public ValueTask Reset() => Set(0);

        public IAsyncEnumerable<int> List(int failsAt) =>
            AsyncEnumerable.Range(0, failsAt + 1).Select(item => item == failsAt ? throw new ValidationException("Too many.") : item);

        public ValueTask<int> Get() => new(state.Value.Cents);

        public ValueTask Set(int cents)
        {
            state.Value = new(cents);
            return default;
        }
    }
}
