using Microsoft.Extensions.Logging;

namespace Mesh.Workflows.Tests.Generated;

/// <summary>The ways to write "wait for a signal or a timer, do some work, and repeat".</summary>
/// <param name="context">The context of the method, or of a round.</param>
/// <param name="log">The workflow's logger.</param>
/// <param name="book">Called in a step, with each signal that the code has seen and the ID of the step.</param>
internal sealed class SignalLoops(IWorkflowContext context, ILogger log, Action<Payment, string> book)
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private int _names;

    /// <summary>Each spelling takes the number of its repetitions.</summary>
    public static Dictionary<string, Func<SignalLoops, int, Task>> Spellings { get; } = new()
    {
        ["timeout"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                await code.HandleAsync(await code.Receive(Minute));
            }
        },
        ["cancels the timer"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                using var source = new CancellationTokenSource();
                var (timer, payment) = (code.Sleep(source.Token), code.Receive());
                if (await Task.WhenAny(payment, timer) != payment)
                {
                    await code.HandleAsync(null);
                    continue;
                }

                source.Cancel();
                await code.HandleAsync(await payment);
            }
        },
        ["cancels both too late"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                using var race = new CancellationTokenSource();
                await code.HandleWinnerAsync(await Task.WhenAny(code.Receive(token: race.Token), code.Sleep(race.Token)));
                race.Cancel();
            }
        },
        ["asks IsCompleted"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                var payment = code.Receive();
                await Task.WhenAny(payment, code.Sleep());
                await code.HandleAsync(payment.IsCompleted ? await payment : null);
            }
        },
        ["compares after the work"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                var payment = code.Receive();
                var winner = await Task.WhenAny(code.Sleep(), payment);
                await code.HandleAsync(null);
                await (winner == payment ? code.HandleAsync(await payment) : Task.CompletedTask);
            }
        },
        ["list"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                List<Task> tasks = [code.Receive(1.5 * Minute), code.Sleep(), code.Sleep()];
                await code.HandleWinnerAsync(await Task.WhenAny(tasks));
            }
        },
        ["receive in a helper"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                await code.HandleWinnerAsync(await Task.WhenAny(code.ReceiveAndLogAsync(), code.Sleep()));
            }
        },
        ["race in a helper"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                await code.HandleAsync(await code.OrTimeoutAsync(code.Receive()));
            }
        },
        ["nested combinators"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                await code.HandleAsync((await code.OrTimeoutAsync(Task.WhenAll(code.Receive())))?[0]);
            }
        },
        ["keeps the receive"] = async (code, count) =>
        {
            var payment = code.Receive();
            while (count-- > 0)
            {
                var winner = await Task.WhenAny(payment, code.Sleep());
                if (winner == payment)
                {
                    payment = code.Receive();
                }

                await code.HandleWinnerAsync(winner);
            }
        },
        ["works before the race"] = async (code, count) =>
        {
            while (count-- > 0)
            {
                var payment = code.Receive();
                await code.HandleAsync(null);
                await code.HandleWinnerAsync(await Task.WhenAny(payment, code.Sleep()));
            }
        },
    };

    private Task<Payment?> Receive(TimeSpan? timeout = null, CancellationToken token = default) =>
        context.ReceiveAsync<Payment>($"payment {_names++}", timeout ?? Timeout.InfiniteTimeSpan, token);

    private Task Sleep(CancellationToken token = default) => context.SleepAsync($"timer {_names++}", Minute, token);

    private async Task<Payment?> ReceiveAndLogAsync()
    {
        var payment = await Receive();
        log.LogTrace("Received {Cents}", payment!.Cents);
        return payment;
    }

    private async Task<T?> OrTimeoutAsync<T>(Task<T> task) => await Task.WhenAny(task, Sleep()) == task ? await task : default;

    private async Task HandleWinnerAsync(Task winner) => await HandleAsync(winner is Task<Payment?> payment ? await payment : null);

    private async Task HandleAsync(Payment? payment)
    {
        if (payment is not null)
        {
            await context.StepAsync($"book {_names++}", step => book(payment, step.Id));
        }

        await Sleep();
    }
}
