namespace Mesh.Services;

/// <summary>Runs the jobs of a stateless service in its free <see cref="BackgroundSlots"/>, whichever node owns their keys.</summary>
internal interface IJobWorkers
{
    /// <summary>Whether workers run the service's jobs. Otherwise the keys run them.</summary>
    bool IsEnabled { get; }

    /// <summary>Called when a job has been stored. Returns false if another node should be told, because no worker is free here.</summary>
    bool OnEnqueued();

    void OnSlotFreed();

    /// <summary>Offers a slot for which keys wait. If the result is true, the workers must release that slot.</summary>
    bool TryAdoptSlot();
}
