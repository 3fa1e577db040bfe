namespace Mesh.Storage;

/// <summary>The waiting work of one service. Each count stops at <see cref="MaxCount"/>.</summary>
/// <param name="Service">The service.</param>
/// <param name="Waiting">The messages that are ready to run or wait for a retry.</param>
/// <param name="Parked">The parked messages.</param>
/// <param name="Late">The keys with a reminder that is at least 10 seconds overdue.</param>
internal sealed record Backlog(string Service, long Waiting, long Parked, long Late)
{
    public const int MaxCount = 100_000;

    /// <summary>The delay at which a reminder counts as late. A healthy cluster runs a reminder within a second of its time.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The time since the oldest counted message that is ready or due was sent. Zero if there is no such message, and null if the
    /// message's ID has no time. A delayed job counts from the due time of its row.
    /// </summary>
    public TimeSpan? MessageAge { get; init; } = TimeSpan.Zero;

    /// <summary>How overdue the oldest late reminder is; zero if no reminder is late.</summary>
    public TimeSpan ReminderAge { get; init; }
}
