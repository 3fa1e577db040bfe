using System.Collections.Concurrent;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>What has happened to a delayed message and to the delayed job with the same number.</summary>
internal enum DelayedStatus
{
    Kept,

    /// <summary>The cancellation was answered before the due time, so the work must not run.</summary>
    Canceled,

    /// <summary>The cancellation was answered after the due time, so the work may run.</summary>
    CanceledLate,
}

/// <summary>A delayed message, and the delayed job with the same number.</summary>
internal sealed record DelayedItem(int Number, DateTimeOffset DueTime, DelayedStatus Status);

/// <summary>Sends batches of delayed messages and jobs at a steady rate, and cancels half of each batch a second later.</summary>
internal sealed class DelayedLoad(ScenarioContext context, RepeatingCaller caller)
{
    private const int BatchSize = 6;
    private const double BatchSeconds = 0.5;
    private const int MinDelaySeconds = 2;
    private const int MaxDelaySeconds = 15;

    private readonly ConcurrentQueue<DelayedItem> _items = new();

    /// <summary>Sends batches until a task has ended, and returns all items when each call has its answer.</summary>
    internal async Task<IReadOnlyList<DelayedItem>> RunUntilAsync(Task end)
    {
        List<Task> batches = [];
        while (!end.IsCompleted)
        {
            batches.Add(SendBatchAsync(batches.Count));
            await context.DelayAsync(BatchSeconds);
        }

        await Task.WhenAll([end, .. batches]);
        return [.. _items];
    }

    private async Task SendBatchAsync(int batch)
    {
        const int Half = BatchSize / 2;
        int[] numbers = [.. Enumerable.Range(batch * BatchSize, BatchSize)];
        var delay = MinDelaySeconds + (batch % (MaxDelaySeconds - MinDelaySeconds + 1));
        var dueTime = DateTimeOffset.FromUnixTimeMilliseconds(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()).AddSeconds(delay);
        var jobIds = (await CallAsync(batch, "send", new { numbers, dueTime })).Read<string[]>();

        await context.DelayAsync(1);
        await CallAsync(batch, "cancel", new { numbers = numbers[..Half], jobIds = jobIds[..Half] });
        var status = TimeProvider.System.GetUtcNow() < dueTime ? DelayedStatus.Canceled : DelayedStatus.CanceledLate;
        foreach (var (index, number) in numbers.Index())
        {
            _items.Enqueue(new(number, dueTime, index < Half ? status : DelayedStatus.Kept));
        }
    }

    private Task<CallResult> CallAsync(int batch, string method, object arguments) =>
        ContainmentStage.RequireReplyAsync(caller, new(ScheduleServices.Control, $"{batch}", method, arguments) { Turn = batch });
}
