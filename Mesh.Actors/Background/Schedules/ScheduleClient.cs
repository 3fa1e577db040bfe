using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Calls the methods of <see cref="IScheduleSystem"/>. Thread-safe.</summary>
/// <exception cref="MeshException">From each method: the key has refused the call, or has not answered.</exception>
internal sealed class ScheduleClient(MeshClient client)
{
    public Task<string> DeclareAsync(string name, ScheduleDefinition definition, CancellationToken cancellationToken) =>
        CallAsync(name, "$declare", JsonSerializer.Serialize(definition), cancellationToken);

    public Task<string> ChangeAsync(string name, ScheduleTimes? times, CancellationToken cancellationToken) =>
        CallAsync(name, "$change", JsonSerializer.Serialize(times), cancellationToken);

    public Task<string> TriggerAsync(string name, ManualRun run, CancellationToken cancellationToken) =>
        CallAsync(name, "$trigger", JsonSerializer.Serialize(run), cancellationToken);

    public async Task<ScheduleStatus> GetStatusAsync(string name, CancellationToken cancellationToken) =>
        JsonSerializer.Deserialize<ScheduleStatus>(await CallAsync(name, "$status", value: null, cancellationToken).ConfigureAwait(false))!;

    private async Task<string> CallAsync(string name, string method, string? value, CancellationToken cancellationToken)
    {
        var arguments = value is null ? [] : JsonSerializer.SerializeToUtf8Bytes(new { value });
        var options = new RequestOptions { IsReadOnly = value is null, Idempotent = true, IsSystemRequest = true };
        var result = await client.SendAsync(ScheduledRuns.Service, name, TypedCall.ToPayload(method, arguments), options, cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsReplied
            ? JsonSerializer.Deserialize<string>(result.Payload.Span)!
            : throw MeshException.Of($"the schedule '{name}'", result);
    }
}
