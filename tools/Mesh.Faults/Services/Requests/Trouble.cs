namespace Mesh.Faults.Services;

/// <summary>The contract of a service whose messages always fail, and whose requests hang.</summary>
[MeshService("trouble")]
internal interface ITrouble
{
    /// <summary>Sends a message to a key.</summary>
    ValueTask Send(string to);

    /// <summary>Receives it.</summary>
    ValueTask Fail();

    /// <summary>Ignores its deadline, and holds its key for 90 s.</summary>
    Task Hang();
}

internal sealed class Trouble(IMessages messages) : ITrouble
{
    public ValueTask Send(string to)
    {
        messages.To<ITrouble>(to).Send(trouble => trouble.Fail());
        return default;
    }

    public ValueTask Fail() => throw new InvalidOperationException("This method always fails.");

    public Task Hang() => Task.Delay(TimeSpan.FromSeconds(90));
}
