using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>A signal arrives on the second day, while the method is busy and does not await its receive.</summary>
public sealed class UnawaitedReceiveTests(ITestOutputHelper output) : CaseTest(output)
{
    /// <summary>Each method returns whether it has seen the signal, as it would in ordinary C#.</summary>
    private static readonly Dictionary<string, Func<IWorkflowContext, Task<bool>>> Methods = new()
    {
        ["polls"] = async context =>
        {
            var payment = Receive(context);
            await Busy(context);
            return payment.IsCompleted;
        },
        ["polls a tuple"] = async context =>
        {
            var pair = (Payment: Receive(context), Count: 1);
            await Busy(context);
            return pair.Payment.IsCompleted;
        },
        ["polls the loser"] = async context =>
        {
            var payment = Receive(context);
            await LoseAsync(context, payment);
            return payment.IsCompletedSuccessfully;
        },
        ["polls the loser in a lambda"] = async context =>
        {
            var payment = Receive(context);
            var isPaid = () => payment.IsCompleted;
            await LoseAsync(context, payment);
            return isPaid();
        },
        ["polls the loser in a local function"] = async context =>
        {
            var payment = Receive(context);
            await LoseAsync(context, payment);
            return IsPaid();

            bool IsPaid() => payment.IsCompleted;
        },
        ["polls the loser in a list"] = async context =>
        {
            List<Task<Payment>> payments = [Receive(context)];
            await LoseAsync(context, Task.WhenAll(payments));
            return payments.Exists(payment => payment.IsCompleted);
        },
        ["polls the loser in a catch block"] = async context =>
        {
            var payment = Receive(context);
            try
            {
                await LoseAsync(context, payment);
                throw new FormatException();
            }
            catch (FormatException)
            {
                return payment.IsCompleted;
            }
        },
        ["listens in a branch that has lost"] = async context =>
        {
            var isPaid = false;
            await LoseAsync(context, ListenAsync());
            return isPaid;

            async Task ListenAsync() => isPaid = await Receive(context) is not null;
        },
        ["awaits after the timeout"] = async context =>
        {
            var payment = context.ReceiveAsync<Payment>("payment", 2 * Day);
            await LoseAsync(context, payment);
            return await payment is not null;
        },
        ["races after the deadline"] = async context =>
        {
            var (payment, deadline) = (Receive(context), context.SleepAsync("deadline", 2 * Day));
            await LoseAsync(context, payment);
            return await Task.WhenAny(payment, deadline) == payment;
        },
        ["awaits a race after the deadline"] = async context =>
        {
            var race = Task.WhenAny(Receive(context), context.SleepAsync("deadline", 2 * Day));
            await Busy(context);
            return await race is Task<Payment>;
        },
        ["awaits the second receive first"] = async context =>
        {
            var (first, second) = (Receive(context), context.ReceiveAsync<Payment>("second", 2 * Day));
            return await second is null && await first is not null;
        },
    };

    [Fact]
    public async Task Receive_ThatTheMethodUsesLater_GetsTheSignal()
    {
        await StartClusterAsync(async run => $"{run.Input}: {await Methods[run.Input](run.Context)}");
        await Task.WhenAll(Methods.Keys.Select(name => Cluster.Get<ICase>(name).StartAsync(name).AsTask()));
        Clock.Advance(1.5 * Day);

        await Task.WhenAll(Methods.Keys.Select(name => Cluster.Get<ICase>(name).Pay(new(1)).AsTask()));

        foreach (var name in Methods.Keys)
        {
            Assert.Equal($"{name}: True", (await Cluster.RunToEnd(Cluster.Get<ICase>(name))).Result);
        }
    }

    [Fact]
    public async Task Signal_WhenTheMethodFailsBeforeItsAwait_IsReported()
    {
        await StartAsync(async run =>
        {
            var payment = Receive(run.Context);
            await Busy(run.Context);
            await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(101));
            return (await payment).Note;
        });

        await Job.Pay(new(1));

        Assert.Equal(["pay"], (await Cluster.RunToEnd(Job)).UnreceivedSignals);
    }

    [Fact]
    public async Task Request_WhileItsReceiveHasLost_IsAnsweredByTheNextRound()
    {
        var reminder = new TaskCompletionSource();
        await StartCaseAsync(async run => $"{await run.Context.LoopAsync("days", 0, days => days < 2, async (round, days) =>
        {
            var request = round.ReceiveRequestAsync<Withdrawal, int>("withdrawal");
            if (await Task.WhenAny(request, round.SleepAsync("day", days * Day)) == request)
            {
                (await request).Reply(days);
            }

            await round.StepAsync("remind", _ => reminder.Task);
            return days + 1;
        })}");
        var answer = Case.Withdraw(new(1)).AsTask();
        await WaitForUnreceivedAsync(1);

        reminder.SetResult();

        Assert.Equal(1, await answer);
    }

    private static Task<Payment> Receive(IWorkflowContext context) => context.ReceiveAsync<Payment>("payment");

    private static Task Busy(IWorkflowContext context) => context.SleepAsync("busy", 3 * Day);

    private static async Task LoseAsync(IWorkflowContext context, Task loser)
    {
        await Task.WhenAny(loser, context.SleepAsync("day", Day));
        await Busy(context);
    }
}
