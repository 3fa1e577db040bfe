using Mesh.Storage;

namespace Mesh.Services;

/// <summary>Runs the jobs of a stateless service in its free <see cref="BackgroundSlots"/>, whichever node owns their keys.</summary>
internal interface IJobWorkers
{
    /// <summary>Whether workers run the service's jobs. Otherwise the keys run them.</summary>
    bool IsEnabled { get; }

    /// <summary>Called when a job has been stored. Returns false if another node should be told, because no worker is free here.</summary>
    /// <param name="number">The number of the job, if it may be far below those of the newest rows.</param>
    /// <param name="due">The due time of that job, if it has one.</param>
    bool OnEnqueued(long? number = null, DateTimeOffset? due = null);

    /// <summary>Reserves a slot for a job that is about to be inserted. Returns null if the job must queue.</summary>
    RunOffer? TryOfferRun(OutgoingMessage job);

    void OnSlotFreed();

    /// <summary>Offers a slot for which keys wait. If the result is true, the workers must release that slot.</summary>
    bool TryAdoptSlot();
}
