using Akka.Actor;
using Akka.Hosting;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Mesh;

namespace AkkaBank.Tests;

/// <summary>A probe takes the place of the route, so these tests need no node.</summary>
public sealed class TellerTests : TestKit
{
    private readonly TestProbe _accounts;
    private readonly TestProbe _cashBook;
    private readonly IActorRef _teller;

    public TellerTests()
        : base("akka.test.single-expect-default = 30s")
    {
        (_accounts, _cashBook) = (CreateTestProbe(), CreateTestProbe());
        var registry = ActorRegistry.For(Sys);
        registry.Register<Accounts>(_accounts);
        registry.Register<CashBook>(_cashBook);
        _teller = Sys.ActorOf(Props.Create(() => new Teller(new RequiredActor<Accounts>(registry), new RequiredActor<CashBook>(registry))));
    }

    [Fact]
    public async Task PayIn_TwoDeposits_SendsBothAndRepliesWithTheBalances()
    {
        _teller.Tell(new PayIn([new("anna", 5), new("anna", 7)]), TestActor);

        await _cashBook.ExpectMsgAsync(new CashTaken(12));
        await _accounts.ExpectMsgAsync(new Deposit("anna", 5));
        _accounts.Reply(new Balance(5, "node1"));
        await _accounts.ExpectMsgAsync(new Deposit("anna", 7));
        _accounts.Reply(new Balance(12, "node1"));
        Assert.Equal([5, 12], (await ExpectMsgAsync<Balance[]>()).Select(balance => balance.Amount));
    }

    [Fact]
    public async Task PayIn_NegativeAmount_SendsNoDeposit()
    {
        _teller.Tell(new PayIn([new("anna", 5), new("ben", -1)]), TestActor);
        _teller.Tell(new PayIn([new("carl", 3)]), TestActor);

        var failure = await ExpectMsgAsync<Status.Failure>();
        Assert.Equal("bad-deposit", Assert.IsType<MeshException>(failure.Cause).Code);
        await _accounts.ExpectMsgAsync(new Deposit("carl", 3));
    }
}
