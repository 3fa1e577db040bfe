using System.Text;

namespace Mesh.TestKit.Tests;

/// <summary>Keeps the last payload of its key, and saves it when it is deactivated.</summary>
internal sealed class Note(Store store) : KeyedActor
{
    private string _key = "";
    private string _text = "";

    protected override ValueTask OnActivate(ActivationContext context, CancellationToken cancellationToken)
    {
        (_key, _text) = (context.Key, store.Saved.GetValueOrDefault(context.Key, ""));
        return default;
    }

    protected override ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellationToken)
    {
        store.Saved[_key] = _text;
        return default;
    }

    protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        _text = request.Payload.IsEmpty ? _text : Encoding.UTF8.GetString(request.Payload.Span);
        return new(Reply.With(Encoding.UTF8.GetBytes(_text)));
    }
}
