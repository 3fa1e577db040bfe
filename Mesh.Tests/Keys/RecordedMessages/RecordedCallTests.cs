using System.Text;
using Mesh.Keys;
using Mesh.Tests.Background;

namespace Mesh.Tests.Keys;

public sealed class RecordedCallTests
{
    [Fact]
    public void ALambdaIsStoredAsAMethodAndItsArguments()
    {
        var call = RecordedCall.Record<IAccount>(account => account.Transfer("ben", 5), maxBytes: 100);

        Assert.Equal("transfer", call.Method);
        Assert.Equal("""{"to":"ben","cents":5,"fails":false,"$defaults":["fails"]}""", Encoding.UTF8.GetString(call.Arguments));
    }

    [Fact]
    public void MethodsMayReturnAnyTask()
    {
        Assert.Equal("forget", RecordedCall.Record<IAccount>(account => new(account.Forget().AsTask()), 100).Method);
        Assert.Equal("forget", RecordedCall.Record<IAccount>(async account => await account.Forget(), 100).Method);
    }

    [Fact]
    public void AnythingElseIsRefusedWithWhatIsWanted()
    {
        Assert.Contains("makes no call", FaultOf(_ => default), StringComparison.Ordinal);
        Assert.Contains("Show is [ReadOnly]", FaultOf(account => new(account.Show().AsTask())), StringComparison.Ordinal);
        Assert.Contains("to of Transfer is null", FaultOf(account => account.Transfer(null!, 1)), StringComparison.Ordinal);
        Assert.Contains("awaits something other", FaultOf(async _ => await new TaskCompletionSource().Task), StringComparison.Ordinal);
        Assert.Contains("have 141 bytes as JSON; the maximum is 100", FaultOf(account => account.Transfer(new string('x', 86), 1)), StringComparison.Ordinal);
        Assert.Contains(
            "calls forget after deposit",
            FaultOf(async account =>
            {
                await account.Deposit(1);
                await account.Forget();
            }),
            StringComparison.Ordinal);
    }

    private static string FaultOf(Func<IAccount, ValueTask> call) =>
        Assert.Throws<ArgumentException>(() => RecordedCall.Record(call, maxBytes: 100)).Message;
}
