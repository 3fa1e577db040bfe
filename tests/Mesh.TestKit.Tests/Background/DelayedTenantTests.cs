using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>The names of delayed messages, on nodes whose filters do not check sends.</summary>
public sealed class DelayedTenantTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string Name = "night";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [MeshService("door")]
    public interface IDoor
    {
        ValueTask Lock(string by);

        ValueTask Change(string door, string operation);
    }

    [MeshService("porch")]
    public interface IPorch
    {
        ValueTask Change(string door, string operation);
    }

    [Theory]
    [InlineData("cancel")]
    [InlineData("after")]
    [InlineData("at")]
    public async Task CancelOrReplace_OnlyAnIncomingFilter_IsRefusedAtTheSend(string operation)
    {
        await using var cluster = await StartAsync(mesh => AddDoors(mesh).AddFilter<TenantFilter>());
        var (acme, globex) = (cluster.WithContext(new Tenant("acme")), cluster.WithContext(new Tenant("globex")));
        await acme.Get<IDoor>("acme/front").Change("acme/front", "after");

        var outside = await Record.ExceptionAsync(() => globex.SendAsync(messages => Change(messages, "acme/front", operation, "globex")).AsTask());
        var inKey = await Record.ExceptionAsync(() => globex.Get<IDoor>("globex/front").Change("acme/front", operation).AsTask());
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(["acme/front"], Work.Started);
        Mentions.All(Assert.IsType<InvalidOperationException>(outside).Message, "IMeshSendFilter", "OnSend");
        Assert.IsType<MeshException>(inKey);
    }

    [Theory]
    [InlineData("cancel")]
    [InlineData("after")]
    public async Task CancelOrReplace_FromAProcessWithoutTheIncomingFilter_IsParked(string operation)
    {
        var isWorker = false;
        await using var cluster = await StartAsync(mesh => _ = isWorker
            ? AddDoors(mesh).AddFilter<TenantFilter>()
            : mesh.AddContext<Tenant>().AddService<IPorch, Door>());
        isWorker = true;
        await cluster.StartNode();
        await cluster.WithContext(new Tenant("acme")).Get<IDoor>("acme/front").Change("acme/front", "after");

        await cluster.WithContext(new Tenant("globex")).SendAsync(messages => Change(messages, "acme/front", operation, "globex"));
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(["acme/front"], Work.Started);
        Assert.Single(await cluster.GetFailedWorkAsync());
        Assert.True(IsLogged("IMeshSendFilter", "OnSend"));
    }

    [Fact]
    public async Task OwnKeyUnnamedMessageAndJob_OnlyAnIncomingFilter_AreAllowed()
    {
        await using var cluster = await StartAsync(mesh => AddDoors(mesh).AddFilter<TenantFilter>());
        var acme = cluster.WithContext(new Tenant("acme"));

        await acme.Get<IDoor>("acme/front").Change("acme/front", "after");
        await acme.Get<IDoor>("acme/front").Change("acme/front", "cancel");
        await acme.SendAsync(messages =>
        {
            messages.To<IDoor>("acme/back").SendAfter(Hour, door => door.Lock("unnamed"));
            messages.CancelJob<IDoor>(messages.EnqueueAfter<IDoor>(Hour, door => door.Lock("job")));
        });
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(["unnamed"], Work.Started);
        Assert.Empty(await cluster.GetFailedWorkAsync());
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, true, true)]
    public async Task Replace_NoIncomingFilterOrNoIdentityOrASendFilter_IsAllowed(bool hasIdentity, bool hasIncomingFilter, bool hasSendFilter)
    {
        await using var cluster = await StartAsync(mesh =>
        {
            AddDoors(mesh);
            if (hasIncomingFilter)
            {
                mesh.AddFilter<PassingFilter>();
            }

            if (hasSendFilter)
            {
                mesh.AddFilter<SharedNamesFilter>();
            }
        });
        var node = cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        var sender = hasIdentity ? node.WithContext(new Tenant("acme")) : node;

        await sender.SendAsync(messages => Change(messages, "acme/front", "after", "first"));
        await sender.SendAsync(messages => Change(messages, "acme/front", "after", "second"));
        await cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(["second"], Work.Started);
    }

    private static MeshBuilder AddDoors(MeshBuilder mesh) => mesh.AddContext<Tenant>().AddService<IDoor, Door>();

    private static void Change(IMessages messages, string key, string operation, string by)
    {
        var mailbox = messages.To<IDoor>(key);
        switch (operation)
        {
            case "after":
                mailbox.SendAfter(Hour, door => door.Lock(by), Name);
                break;
            case "at":
                mailbox.SendAt(DateTimeOffset.UnixEpoch, door => door.Lock(by), Name);
                break;
            default:
                mailbox.CancelMessage(Name);
                break;
        }
    }

    public sealed record Tenant(string Name);

    private sealed class TenantFilter(IMeshContext<Tenant> tenant) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => call.Key.StartsWith($"{tenant.Value.Name}/", StringComparison.Ordinal)
            ? next(call)
            : throw MeshException.Forbidden("The key belongs to another tenant.");
    }

    private sealed class PassingFilter : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);
    }

    private sealed class SharedNamesFilter : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
        }
    }

    private sealed class Door(JobWork work, IMessages messages, MeshKey key) : IDoor, IPorch
    {
        public ValueTask Lock(string by)
        {
            work.Started.Enqueue(by);
            return default;
        }

        public ValueTask Change(string door, string operation)
        {
            DelayedTenantTests.Change(messages, door, operation, key.Value);
            return default;
        }
    }
}
