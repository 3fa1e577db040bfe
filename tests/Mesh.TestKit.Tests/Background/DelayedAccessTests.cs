using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Who may cancel or replace a delayed message.</summary>
public sealed class DelayedAccessTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [MeshService("vault")]
    public interface IVault
    {
        ValueTask Lock(string by);

        ValueTask Knock();

        ValueTask Jam();
    }

    [Theory]
    [InlineData("admin", false, "")]
    [InlineData("admin", true, "knock")]
    [InlineData("clerk", false, "lock")]
    [InlineData("clerk", true, "lock")]
    public async Task CancelOrReplace_ByAUser_NeedsAccessToTheStoredCall(string role, bool replaces, string expected)
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IVault, Vault>());
        await As(cluster, "admin").SendAsync(messages => messages.To<IVault>("a").SendAfter(Hour, vault => vault.Lock("anna"), "night"));

        await As(cluster, role).SendAsync(messages =>
        {
            if (replaces)
            {
                messages.To<IVault>("a").SendAfter(Hour, vault => vault.Knock(), "night");
            }
            else
            {
                messages.To<IVault>("a").CancelMessage("night");
            }
        });
        await cluster.WaitUntilIdleAsync();
        Clock.Advance(Hour);
        await cluster.WaitUntilIdleAsync();

        Assert.Equal((expected, role == "admin" ? 0 : 1), (string.Join(' ', Work.Started), (await cluster.GetFailedWorkAsync()).Count));
    }

    [Theory]
    [InlineData("admin", "knock", 0)]
    [InlineData("clerk", "", 2)]
    public async Task Enqueue_ReplacesAFailedJob_NeedsAccessToThatJob(string role, string expected, int failed)
    {
        await using var cluster = await StartAsync(mesh => mesh.AddFilter<SharedIdsFilter>().AddService<IVault, Vault>());
        await As(cluster, "admin").SendAsync(messages => messages.Job<IVault>("night").Enqueue(vault => vault.Jam()));
        await cluster.AdvanceAsync(Hour);

        await As(cluster, role).SendAsync(messages => messages.Job<IVault>("night").Enqueue(vault => vault.Knock()));
        await cluster.AdvanceAsync(Hour);

        Assert.Equal((expected, failed), (string.Join(' ', Work.Started), (await cluster.GetFailedWorkAsync()).Count));
    }

    [Fact]
    public async Task CancelJobAsync_ByAUser_NeedsAccessToTheJobsMethod()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddFilter<SharedIdsFilter>().AddService<IVault, Vault>());
        await As(cluster, "admin").SendAsync(messages => messages.Job<IVault>("night").EnqueueAfter(Hour, vault => vault.Lock("anna")));

        var refusal = await Assert.ThrowsAsync<MeshException>(() => As(cluster, "clerk").CancelJobAsync<IVault>("night").AsTask());

        Assert.Contains("[Authorize]", refusal.Message, StringComparison.Ordinal);
        Assert.True(await As(cluster, "admin").CancelJobAsync<IVault>("night"));
    }

    [Fact]
    public async Task Enqueue_WithoutAUser_ReachesOnlyUnprotectedMethods()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IVault, Vault>());

        var refusal = await Assert.ThrowsAsync<MeshException>(
            () => cluster.SendAsync(messages => messages.Enqueue<IVault>(vault => vault.Lock("anna"))).AsTask());
        await cluster.SendAsync(messages => messages.Enqueue<IVault>(vault => vault.Knock()));
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(("unauthenticated", "knock"), (refusal.Code, string.Join(' ', Work.Started)));
    }

    [Fact]
    public async Task CancelMessage_SendFilterRefusesTheKey_Throws()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddFilter<KeyFilter>().AddService<IVault, Vault>());

        var refusal = await Assert.ThrowsAsync<MeshException>(
            () => cluster.SendAsync(messages => messages.To<IVault>("foreign").CancelMessage("night")).AsTask());

        Assert.Contains("$undefer foreign", refusal.Message, StringComparison.Ordinal);
    }

    private static IMesh As(MeshTestCluster cluster, string role) =>
        cluster.WithContext(MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Name, role), new(ClaimTypes.Role, role)], "test"))));

    private sealed class SharedIdsFilter : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
        }

        public string GetJobKeyPrefix(MeshSend send) => "";
    }

    private sealed class KeyFilter : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send) => throw MeshException.Forbidden($"{send.Method} {send.Key}");
    }

    private sealed class Vault(JobWork work) : IVault
    {
        [Authorize(Roles = "admin")]
        public ValueTask Lock(string by) => Record("lock");

        public ValueTask Knock() => Record("knock");

        [Authorize(Roles = "admin")]
        [MessageOptions(UniqueOnlyWhileWaiting = true, MaxAttempts = 1)]
        public ValueTask Jam() => throw new IOException("The lock is stuck.");

        private ValueTask Record(string what)
        {
            work.Started.Enqueue(what);
            return default;
        }
    }
}
