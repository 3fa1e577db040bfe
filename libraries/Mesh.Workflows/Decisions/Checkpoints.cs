namespace Mesh.Workflows;

/// <summary>Decides whether a checkpoint of an attempt is stored. Pure.</summary>
internal static class Checkpoints
{
    public static (Instance Instance, CheckpointAnswer Answer) Store(
        Instance instance, StepCheckpoint checkpoint, WorkflowDefinition definition, DateTimeOffset now)
    {
        var isChecked = definition.Safeguards.IsOn(Safeguard.OnlyCurrentCheckpointsCount);
        var step = instance.Open.Find(
            open => open.Kind == WorkflowOperationKind.Step && (open.Attempt == checkpoint.Attempt || !isChecked));
        if (step is null)
        {
            return (instance, CheckpointAnswer.Stop);
        }

        var answer = step.IsCancelling ? CheckpointAnswer.Stop : CheckpointAnswer.Continue;
        if (checkpoint.Number <= step.CheckpointNumber && isChecked)
        {
            return (instance, answer);
        }

        var otherBytes = instance.Open.Sum(open => ReferenceEquals(open, step) ? 0 : open.Checkpoint?.Bytes ?? 0);
        if (otherBytes + checkpoint.Value?.Bytes > WorkflowLimits.MaxOpenCheckpointBytes)
        {
            return (instance, CheckpointAnswer.NoRoom);
        }

        // A step that crashes its node after the same checkpoint each time must still block the instance.
        var hasProgressed = checkpoint.Value != step.Checkpoint && definition.Safeguards.IsOn(Safeguard.ProgressResetsLostAttempts);
        var stored = Leases.Renew(step, now) with
        {
            Checkpoint = checkpoint.Value,
            CheckpointNumber = checkpoint.Number,
            Lapses = hasProgressed ? 0 : step.Lapses,
        };
        return (instance.Replace(step, stored), answer);
    }
}
