using Akka.Actor;
using Akka.TestKit.Xunit2;
using Mesh;
using Microsoft.Extensions.Time.Testing;

namespace AkkaBank.Tests;

/// <summary>A probe sends messages to the real route, in a cluster that runs in the memory of the test.</summary>
public sealed class AccountTests() : TestKit("akka.test.single-expect-default = 30s")
{
    [Fact]
    public async Task Deposits_OwnerIsKilled_TakeEffectOnceAndInOrder()
    {
        await using var cluster = await MeshTestCluster.StartAsync(3, new FakeTimeProvider(), mesh => mesh.AddAccounts());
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
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => mesh.AddAccounts());
        var probe = CreateTestProbe();

        cluster.GetRoute<Accounts>().Tell(new Withdraw("anna", 5), probe);

        var failure = await probe.ExpectMsgAsync<Status.Failure>();
        Assert.Equal("bad-amount", Assert.IsType<MeshException>(failure.Cause).Code);
    }
}
