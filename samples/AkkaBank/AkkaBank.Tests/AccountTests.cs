using Akka.Actor;
using Akka.TestKit.Xunit2;
using Mesh;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace AkkaBank.Tests;

/// <summary>A probe sends messages to the real route, in a cluster that runs in the memory of the test.</summary>
public sealed class AccountTests() : TestKit("akka.test.single-expect-default = 30s")
{
    private readonly FakeAkkaJournal _journal = new();

    [Fact]
    public async Task Deposits_OwnerIsKilled_TakeEffectOnceAndInOrder()
    {
        await using var cluster = await StartAsync(nodes: 3);
        var accounts = cluster.GetRoute<Accounts>();
        var probe = CreateTestProbe();

        for (var amount = 1; amount <= 100; amount++)
        {
            accounts.Tell(new Deposit("anna", amount), probe);
        }

        var killed = await cluster.KillOwnerOf<IAccount>("anna");
        accounts.Tell(new GetBalance("anna"), probe);

        for (var amount = 1; amount <= 100; amount++)
        {
            Assert.Equal(amount * (amount + 1) / 2, (await probe.ExpectMsgAsync<Balance>()).Amount);
        }

        var balance = await probe.ExpectMsgAsync<Balance>();
        Assert.Equal(5050, balance.Amount);
        Assert.NotEqual(killed.Name, balance.Node);
    }

    [Fact]
    public async Task Withdraw_MoreThanTheBalance_RepliesWithAFailure()
    {
        await using var cluster = await StartAsync(nodes: 1);
        var probe = CreateTestProbe();

        cluster.GetRoute<Accounts>().Tell(new Withdraw("anna", 5), probe);

        var failure = await probe.ExpectMsgAsync<Status.Failure>();
        Assert.Equal("bad-amount", Assert.IsType<MeshException>(failure.Cause).Code);
        Assert.Empty(_journal.Appended);
    }

    [Fact]
    public async Task Withdraw_AfterADeposit_AppendsBothEvents()
    {
        await using var cluster = await StartAsync(nodes: 1);

        await cluster.Get<IAccount>("anna").Deposit(5);
        await cluster.Get<IAccount>("anna").Withdraw(2);

        Assert.Equal([new Booked(5), new Booked(-2)], _journal.Appended);
    }

    private Task<MeshTestCluster> StartAsync(int nodes) => MeshTestCluster.StartAsync(
        nodes,
        new FakeTimeProvider(),
        mesh => mesh.AddAccounts(),
        new() { Services = services => services.AddSingleton<AccountRecovery>().AddSingleton(_journal) });
}
