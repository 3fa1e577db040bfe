using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>Calls that a reminder awaits before it fails.</summary>
public sealed class BillingTests(ITestOutputHelper output)
{
    private readonly FakeTimeProvider _clock = new();
    private readonly MailServer _mail = new() { IsDown = true };

    [Fact]
    public async Task AwaitedCalls_ReminderIsRetried_TakeEffectOncePerOccurrence()
    {
        await using var cluster = await StartAsync(nodes: 2);
        await PassAsync(cluster, BillingService.Period);
        for (var tries = 0; tries < 8; tries++)
        {
            await PassAsync(cluster, TimeSpan.FromMinutes(10));
        }

        Assert.True(_mail.Asked > 4, $"it was tried {_mail.Asked} times");
        Assert.Equal(11, await cluster.Get<ICard>("anna").Charged());

        _mail.IsDown = false;
        await PassAsync(cluster, TimeSpan.FromHours(1));
        await cluster.WaitUntilIdleAsync();
        Assert.Equal(11, await cluster.Get<ICard>("anna").Charged());

        await PassAsync(cluster, BillingService.Period);
        await cluster.WaitUntilIdleAsync();
        Assert.Equal(22, await cluster.Get<ICard>("anna").Charged());
    }

    [Fact]
    public async Task AwaitedCalls_ReminderIsParkedAndRetriedLater_TakeEffectOnce()
    {
        _mail.Hangs = true;
        await using var cluster = await StartAsync(nodes: 5);
        await PassAsync(cluster, BillingService.Period);
        for (var processes = 1; processes <= 3; processes++)
        {
            await Eventually.Async(() => _mail.Asked >= processes, () => $"asked {_mail.Asked} times", TimeSpan.FromMinutes(1));
            Assert.Equal(processes, _mail.Asked);
            await cluster.KillOwnerOf<IBilling>("anna");
            await PassAsync(cluster, TimeSpan.FromMinutes(10));
        }

        for (var tens = 0; tens < 5; tens++) // replies to requests are gone meanwhile
        {
            await PassAsync(cluster, TimeSpan.FromMinutes(10));
        }

        var (key, parked) = Assert.Single(cluster.Database.Tables.AllMail);
        Assert.Equal((3, null), (_mail.Asked, parked.Due));
        Assert.Equal(11, await cluster.Get<ICard>("anna").Charged());

        (_mail.Hangs, _mail.IsDown) = (false, false);
        await cluster.Database.UpdateAsync(key, parked.Name, new(WorkState.Queued, Failures: 0, Crashes: 0, Due: null)); // people let it be tried again
        await PassAsync(cluster, TimeSpan.FromMinutes(1));
        await Eventually.Async(() => !cluster.Database.Tables.AllMail.Any(), () => "it waits", TimeSpan.FromMinutes(1));
        Assert.Equal(4, _mail.Asked);
        Assert.Equal(11, await cluster.Get<ICard>("anna").Charged());
    }

    private async Task<MeshTestCluster> StartAsync(int nodes)
    {
        var cluster = await MeshTestCluster.StartAsync(
            nodes,
            _clock,
            mesh => mesh.AddService<ICard, CardService>().AddService<IBank, BankService>().AddService<IBilling, BillingService>(),
            new() { Log = output.WriteLine, Services = services => services.AddSingleton(_mail) });
        await cluster.Get<IBilling>("anna").Begin();
        return cluster;
    }

    private async Task PassAsync(MeshTestCluster cluster, TimeSpan time)
    {
        _clock.Advance(time);
        await cluster.Settle();
    }
}
