using Mesh;
using Mesh.Workflows;

[MeshService("expense")]
public interface IExpense : IWorkflow<string, string>
{
    ValueTask Approve(Approval approval);

    ValueTask Veto(Veto veto);
}

public sealed record Approval(string By);

public sealed record Veto;

/// <summary>Waits a day for an approval, reminds for a day, and repeats. The input selects the spelling of that round.</summary>
public sealed class ExpenseWorkflow : IWorkflowDefinition<string, string>
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>Each race returns the approver, or null after the reminder.</summary>
    public static Dictionary<string, Func<IWorkflowContext, int, Task<string?>>> Races { get; } = new()
    {
        ["exact timeout"] = async (context, day) =>
            (await context.ReceiveAsync<Approval>($"approval {day}", Day))?.By ?? await RemindAsync(context, day),
        ["exact race"] = async (context, day) =>
        {
            var winner = await context.RaceAsync(
            [
                token => context.ReceiveAsync<Veto>($"veto {day}", token),
                token => context.ReceiveAsync<Approval>($"approval {day}", token),
                token => context.SleepAsync($"day {day}", Day, token),
            ]);
            return winner.TryGetResult(out Approval? approval) ? approval.By : await RemindAsync(context, day);
        },
        ["exact helper"] = async (context, day) =>
        {
            var winner = await context.RaceAsync([_ => GetLateApproverAsync(context, day), _ => WaitAsync(context, day)]);
            return winner.TryGetResult(out string? approver) ? approver : await RemindAsync(context, day);
        },
        ["any receive"] = async (context, day) =>
        {
            var approval = context.ReceiveAsync<Approval>($"approval {day}");
            return await Task.WhenAny(approval, WaitAsync(context, day)) == approval ? "ann" : await RemindAsync(context, day);
        },
        ["any helper"] = async (context, day) =>
        {
            var approver = GetApproverAsync(context, day);
            return await Task.WhenAny(approver, WaitAsync(context, day)) == approver ? "ann" : await RemindAsync(context, day);
        },
        ["any helper with a call"] = async (context, day) =>
        {
            var approver = GetLateApproverAsync(context, day);
            return await Task.WhenAny(approver, WaitAsync(context, day)) == approver ? "ann" : await RemindAsync(context, day);
        },
        ["any in a contender"] = async (context, day) =>
        {
            var winner = await context.RaceAsync([_ => Races!["any receive"](context, day)]);
            return winner.TryGetResult(out string? approver) ? approver : null;
        },
        ["any late cancellation"] = async (context, day) =>
        {
            using var race = new CancellationTokenSource();
            var approval = context.ReceiveAsync<Approval>($"approval {day}", race.Token);
            var winner = await Task.WhenAny(approval, WaitAsync(context, day));
            await RemindAsync(context, day);
            race.Cancel();
            return winner == approval ? (await approval).By : null;
        },
        ["any list"] = async (context, day) =>
        {
            List<Task> tasks = [context.ReceiveAsync<Approval>($"approval {day}"), WaitAsync(context, day)];
            var winner = await Task.WhenAny(tasks);
            await RemindAsync(context, day);
            return winner == tasks[0] ? "ann" : null;
        },
    };

    public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
    {
        for (var day = 0; day < 3; day++)
        {
            if (await Races[input](context, day) is { } approver)
            {
                return approver;
            }
        }

        return "expired";
    }

    private static Task WaitAsync(IWorkflowContext context, int day) => context.SleepAsync($"day {day}", Day);

    private static async Task<string?> RemindAsync(IWorkflowContext context, int day)
    {
        await context.SleepAsync($"remind {day}", Day);
        return null;
    }

    private static async Task<string> GetApproverAsync(IWorkflowContext context, int day) =>
        (await context.ReceiveAsync<Approval>($"approval {day}")).By;

    /// <summary>Begins its receive after an await, and calls a method afterward.</summary>
    private static async Task<string> GetLateApproverAsync(IWorkflowContext context, int day)
    {
        await context.SleepAsync($"prepare {day}", TimeSpan.Zero);
        var approval = await context.ReceiveAsync<Approval>($"approval {day}");
        return approval.By[..Math.Min(approval.By.Length, 20)];
    }
}
