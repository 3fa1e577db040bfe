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
        ["tuple"] = async context =>
        {
            var pair = (Payment: Receive(context), Count: 1);
            await LoseAsync(context, pair.Payment);
            return pair.Payment.IsCompleted;
        },
        ["list of records"] = async context =>
        {
            List<Slot> slots = [new(Receive(context))];
            await LoseAsync(context, slots[0].Payment);
            return slots[0].Payment.IsCompleted;
        },
        ["dictionary of lists"] = async context =>
        {
            var map = new Dictionary<int, List<Task>> { [1] = [Receive(context)] };
            await LoseAsync(context, map[1][0]);
            return map[1][0].IsCompleted;
        },
        ["lazy"] = async context =>
        {
            var lazy = new Lazy<Task>(() => Receive(context));
            await LoseAsync(context, lazy.Value);
            return lazy.Value.IsCompleted;
        },
        ["value task"] = async context =>
        {
            var payment = new ValueTask<Payment>(Receive(context));
            await LoseAsync(context, payment.AsTask());
            return payment.IsCompleted;
        },
        ["list of lambdas"] = async context =>
        {
            var payment = Receive(context);
            List<Func<bool>> checks = [() => payment.IsCompleted];
            await LoseAsync(context, payment);
            return checks[0]();
        },
        ["query"] = async context =>
        {
            var payment = Receive(context);
            var paid = Enumerable.Repeat(payment, 1).Where(task => task.IsCompleted);
            await LoseAsync(context, payment);
            return paid.Any();
        },
        ["field of another class"] = async context =>
        {
            var box = new Box { Payment = Receive(context) };
            await LoseAsync(context, box.Payment);
            return IsPaid(box);

            static bool IsPaid(Box box) => box.Payment.IsCompleted;
        },
        ["local function awaits after the timeout"] = async context =>
        {
            var payment = context.ReceiveAsync<Payment>("payment", 2 * Day);
            await LoseAsync(context, payment);
            return await IsPaidAsync();

            async Task<bool> IsPaidAsync() => await payment is not null;
        },
        ["local function races after the deadline"] = async context =>
        {
            var (payment, deadline) = (Receive(context), context.SleepAsync("deadline", 2 * Day));
            await LoseAsync(context, payment);
            return await IsPaidAsync();

            async Task<bool> IsPaidAsync() => await Task.WhenAny(payment, deadline) == payment;
        },
        ["argument before a comparison"] = async context =>
        {
            var payment = Receive(context);
            await LoseAsync(context, payment);
            return IsPaid(payment, context == null);

            static bool IsPaid(Task task, bool isFree) => isFree ^ task.IsCompleted;
        },
        ["argument before a race"] = async context =>
        {
            var payment = Receive(context);
            await LoseAsync(context, payment);
            return await Task.WhenAny(Check(payment, 1), Task.CompletedTask) is Task<int> { Result: 1 };

            static Task<int> Check(Task task, int value) => Task.FromResult(task.IsCompleted ? value : 0);
        },
        ["race with a completed task"] = async context =>
        {
            var payment = Receive(context);
            await Busy(context);
            return await Task.WhenAny(payment, Task.CompletedTask) == payment;
        },
        ["race with finished work"] = async context =>
        {
            var (payment, work) = (Receive(context), Busy(context));
            await work;
            return await Task.WhenAny(payment, work) == payment;
        },
        ["race with a helper that has no work"] = async context =>
        {
            var payment = Receive(context);
            await Busy(context);
            return await Task.WhenAny(payment, WorkAsync(0)) == payment;

            Task WorkAsync(int items) => items == 0 ? Task.CompletedTask : Timer(context);
        },
        ["abandons a tuple and a record"] = async context =>
        {
            var pair = (Payment: Receive(context), Count: 1);
            var slot = new Slot(pair.Payment);
            await LoseAsync(context, slot.Payment);
            return await context.ReceiveAsync<Payment>("late", TimeSpan.Zero) is not null;
        },
        ["polled combinator"] = async context =>
        {
            var payment = Receive(context);
            await Busy(context);
            return Task.WhenAll(payment, payment).IsCompleted;
        },
        ["await after a cancellation"] = async context =>
        {
            using var source = new CancellationTokenSource();
            var payment = context.ReceiveAsync<Payment>("payment", source.Token);
            await Busy(context);
            source.Cancel();
            return await payment is not null;
        },
        ["helper reads the time"] = async context =>
        {
            var paidAt = WaitAsync();
            await Busy(context);
            return await paidAt < context.Now;

            async Task<DateTimeOffset> WaitAsync() => await Receive(context) is null ? default : context.Now;
        },
        ["helper clears a nullable"] = async context =>
        {
            int? debt = 1;
            await LoseAsync(context, ListenAsync());
            return debt is null;

            async Task ListenAsync()
            {
                await Receive(context);
                debt = null;
            }
        },
        ["next round"] = async context =>
        {
            var payment = Receive(context);
            return await context.LoopAsync("rounds", 0, count => count < 2, async (round, count) =>
            {
                var next = payment.IsCompleted ? 10 : count + 1;
                await (count == 0 ? LoseAsync(round, payment) : Task.CompletedTask);
                return next;
            }) == 10;
        },
        ["condition of a loop"] = async context =>
        {
            var payment = Receive(context);
            await Task.WhenAny(payment, Timer(context));
            return await context.LoopAsync("rounds", 0, count => count < 2 && !payment.IsCompleted, async (round, count) =>
            {
                await Busy(round);
                return count + 1;
            }) == 1;
        },
        ["branch behind a gate"] = async context =>
        {
            var gate = new TaskCompletionSource();
            var branch = RunAsync(context, gate.Task);
            await Busy(context);
            gate.SetResult();
            return await branch;

            static async Task<bool> RunAsync(IWorkflowContext context, Task gate)
            {
                var payment = Receive(context);
                await Task.WhenAny(payment, Timer(context));
                await gate;
                return payment.IsCompleted;
            }
        },
        ["async iterator"] = async context =>
        {
            await using var states = WatchAsync(context).GetAsyncEnumerator();
            await states.MoveNextAsync();
            await Busy(context);
            return await states.MoveNextAsync() && states.Current;

            static async IAsyncEnumerable<bool> WatchAsync(IWorkflowContext context)
            {
                var payment = Receive(context);
                yield return await Task.WhenAny(payment, Timer(context)) == payment;
                yield return payment.IsCompleted;
            }
        },
        ["race with a past time"] = async context =>
        {
            var (payment, due) = (Receive(context), context.Now + Day);
            await Busy(context);
            return await Task.WhenAny(payment, context.SleepUntilAsync("due", due)) == payment;
        },
        ["result of a task"] = async context =>
        {
            var outer = Task.FromResult(Receive(context));
            await LoseAsync(context, await outer);
            return (await outer).IsCompleted;
        },
        ["race with a later completed task"] = async context =>
        {
            var payment = Receive(context);
            await LoseAsync(context, payment);
            var work = Task.CompletedTask;
            return await Task.WhenAny(payment, work) == payment;
        },
        ["helper creates a lazy value"] = async context =>
        {
            var lazy = new Lazy<int>(() => 1);
            await LoseAsync(context, ListenAsync());
            return lazy.IsValueCreated;

            async Task<int> ListenAsync() => (await Receive(context)).Cents + lazy.Value;
        },
        ["helper calls a getter with an effect"] = async context =>
        {
            var counter = new Counter();
            await LoseAsync(context, ListenAsync());
            return counter.Next == 2;

            async Task<int> ListenAsync() => (await Receive(context)).Cents + counter.Next;
        },
        ["branches behind one operation"] = async context =>
        {
            var (order, work) = ("", Busy(context));
            var branches = Task.WhenAll(FirstAsync(), SecondAsync());
            await branches;
            return order == "12";

            async Task FirstAsync()
            {
                var payment = Receive(context);
                await Task.WhenAny(payment, Timer(context));
                await work;
                await payment;
                order += "1";
            }

            async Task SecondAsync()
            {
                await context.SleepAsync("pause", 2 * Day);
                await work;
                order += "2";
            }
        },
        ["branches behind one gate"] = async context =>
        {
            var (order, work) = ("", new TaskCompletionSource());
            var branches = Task.WhenAll(FirstAsync(), SecondAsync());
            await Busy(context);
            work.SetResult();
            await branches;
            return order == "12";

            async Task FirstAsync()
            {
                var payment = Receive(context);
                await Task.WhenAny(payment, Timer(context));
                await work.Task;
                await payment;
                order += "1";
            }

            async Task SecondAsync()
            {
                await context.SleepAsync("pause", 2 * Day);
                await work.Task;
                order += "2";
            }
        },
        ["race with a cancelled timer"] = async context =>
        {
            var payment = Receive(context);
            await LoseAsync(context, payment);
            using var source = new CancellationTokenSource();
            source.Cancel();
            return await Task.WhenAny(payment, context.SleepAsync("grace", Day, source.Token)) == payment;
        },
        ["array of objects"] = async context =>
        {
            object[] items = [Receive(context)];
            await LoseAsync(context, (Task)items[0]);
            return items[0] is Task { IsCompleted: true };
        },
        ["losing helper opens a gate"] = async context =>
        {
            var gate = new TaskCompletionSource<bool>();
            await LoseAsync(context, ListenAsync());
            return await gate.Task;

            async Task ListenAsync() => gate.SetResult(await Receive(context) is not null);
        },
        ["work with a deadline has a receive with a timeout"] = async context =>
        {
            var booking = BookAsync();
            await LoseAsync(context, booking);
            return await booking;

            async Task<bool> BookAsync()
            {
                var isPaid = await context.ReceiveAsync<Payment>("payment", 2 * Day) is not null;
                await context.StepAsync(isPaid ? "confirm" : "release", _ => { });
                return isPaid;
            }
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

    /// <summary>
    /// The method never waits for the first receive, so only its remaining code shows that the receive must leave the signal queued. This
    /// is the counterexample to the rule without IL in decision 46.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EarlyReceive_WhenTheMethodTakesAnotherPath_LeavesTheSignalToTheNextReceive(bool replacesNode)
    {
        static async Task<string> OrderAsync(Run run)
        {
            var deposit = run.Context.ReceiveAsync<Payment>("deposit");
            await Busy(run.Context);
            var isInStock = await run.Context.StepAsync("check stock", _ => false);
            var payment = isInStock ? await deposit : await Receive(run.Context);
            return payment.Note;
        }

        await StartCaseAsync(OrderAsync);
        if (replacesNode)
        {
            await DeployAsync(OrderAsync);
        }

        await Case.Pay(new(1, "paid"));

        var status = await Cluster.RunToEnd(Case);
        Assert.Equal(("paid", 0), (status.Result, status.UnhandledSignals.Count));
    }

    [Fact]
    public async Task Race_WithABacklogOfOtherSignals_IsWonByTheOpenReceive()
    {
        var work = new TaskCompletionSource();
        await StartAsync(async run =>
        {
            var approval = run.Context.ReceiveAsync<Approval>("approval");
            await run.Context.StepAsync("work", _ => work.Task);
            return $"{await Task.WhenAny(approval, Receive(run.Context)) == approval}";
        });
        await Job.Pay(new(1));
        await Job.Approve(new());

        work.SetResult();

        Assert.Equal("True", await CompleteAsync());
    }

    [Fact]
    public async Task Receive_BehindACombinatorThatIsAwaitedAgain_GetsTheFirstSignal()
    {
        await StartAsync(async run =>
        {
            var all = Task.WhenAll([Receive(run.Context), Task.FromResult(new Payment(0))]);
            await Task.WhenAny(all, Timer(run.Context));
            var second = await run.Context.ReceiveAsync<Payment>("second");
            return $"{(await all)[0].Cents} {second.Cents}";
        });
        Clock.Advance(1.5 * Day);

        await Job.Pay(new(1));
        await Job.Pay(new(2));

        Assert.Equal("1 2", await CompleteAsync());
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

    private static Task Timer(IWorkflowContext context) => context.SleepAsync("day", Day);

    private static Task Busy(IWorkflowContext context) => context.SleepAsync("busy", 3 * Day);

    private static async Task LoseAsync(IWorkflowContext context, Task loser)
    {
        await Task.WhenAny(loser, Timer(context));
        await Busy(context);
    }

    private sealed record Slot(Task Payment);

    private sealed class Counter
    {
        public int Next => ++field;
    }

    private sealed class Box
    {
        internal Task Payment = Task.CompletedTask;
    }
}
