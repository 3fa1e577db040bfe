#if HAS_CONTEXT
using Mesh;

namespace PreviousRelease;

/// <summary>Fails each message in the new build, so that the old build finds messages that have a stored error.</summary>
[MeshService("parcels")]
public interface IParcels
{
    ValueTask Order(bool isValid);

    ValueTask Deliver(bool isValid);

    [ReadOnly]
    ValueTask<int> Count();
}

public sealed record Parcels
{
    public int Delivered { get; init; }
}

public sealed class ParcelService(IState<Parcels> state, IMessages messages, MeshKey key) : IParcels
{
    public ValueTask Order(bool isValid)
    {
        messages.To<IParcels>(key.Value).Send(parcels => parcels.Deliver(isValid));
        return default;
    }

    public ValueTask Deliver(bool isValid)
    {
#if IS_NEW
        throw new InvalidOperationException("The new build delivers nothing.");
#else
        state.Value = new() { Delivered = isValid ? state.Value.Delivered + 1 : throw new InvalidOperationException("Invalid parcel.") };
        return default;
#endif
    }

    public ValueTask<int> Count() => new(state.Value.Delivered);
}
#endif
