namespace Mesh.Tests.Simulation.Bank;

/// <summary>The callers of a simulation, as its faults need them.</summary>
internal interface ICallers
{
    /// <summary>Sends so many requests at the same time.</summary>
    void SendAtOnce(int count);

    /// <summary>Called when the database has forgotten what happened since a time.</summary>
    void ForgetSince(TimeSpan time);
}
