namespace Mesh.Faults.Services;

/// <summary>The contract of a service that sends messages which always fail.</summary>
[MeshService("trouble")]
internal interface ITrouble
{
    /// <summary>Sends a message to a key.</summary>
    ValueTask Send(string to);

    /// <summary>Receives it.</summary>
    ValueTask Fail();
}

internal sealed class Trouble(IMessages messages) : ITrouble
{
    public ValueTask Send(string to)
    {
        messages.To<ITrouble>(to).Send(trouble => trouble.Fail());
        return default;
    }

    public ValueTask Fail() => throw new InvalidOperationException("This method always fails.");
}
