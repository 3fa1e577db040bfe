using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>What the <see cref="CodeWalker"/> knows about one object or value. Variables that refer to the same object share it.</summary>
/// <param name="region">The code that has created the object.</param>
internal sealed class Value(Region region)
{
    private Dictionary<ISymbol, Slot>? _members;
    private Slot? _elements;

    public Region Region => region;

    /// <summary>The first object that has contained this one.</summary>
    public Value? Owner { get; private set; }

    /// <summary>The class, if the walker has seen the object's creation.</summary>
    public INamedTypeSymbol? Class { get; set; }

    /// <summary>The number of <c>foreach</c> loops around the creation of a collection.</summary>
    public int LoopDepth { get; set; }

    /// <summary>Whether the object is an injected service, or comes from one.</summary>
    public bool IsService { get; set; }

    /// <summary>Whether the object stands for the static members of all types.</summary>
    public bool HoldsStatics { get; set; }

    public bool IsStatic => HoldsStatics || Owner?.IsStatic == true;

    /// <summary>The code of a delegate.</summary>
    public Closure? Closure { get; set; }

    /// <summary>The operations that a task waits for; null if they are unknown.</summary>
    public IReadOnlyCollection<OpenOperation>? Operations { get; set; }

    /// <summary>The result of a task.</summary>
    public Value? Result { get; set; }

    /// <summary>The sequence that a deferred LINQ query reads whenever the query is enumerated.</summary>
    public Value? QuerySource { get; set; }

    /// <summary>The step that has returned this copy.</summary>
    public OpenOperation? CopiedFrom { get; set; }

    /// <summary>The creation of a <c>TaskCompletionSource</c> that runs its continuations on the thread pool.</summary>
    public IOperation? AsynchronousSource { get; set; }

    /// <summary>Whether a <c>DateTime</c> is known to have the kind UTC.</summary>
    public bool IsUtc { get; set; }

    /// <summary>Whether the options of a step are known to have <c>MaxAttempts = 1</c>.</summary>
    public bool HasOneAttempt { get; set; }

    /// <summary>The name of the collection type whose hash codes have decided the order of a sequence.</summary>
    public string? HashOrder { get; set; }

    /// <summary>The call that has sorted a sequence by the machine's culture.</summary>
    public IOperation? CultureOrder { get; set; }

    /// <summary>The expression that has formatted a part of a string with the machine's culture.</summary>
    public IOperation? CultureText { get; set; }

    /// <summary>Stands for all elements of a collection.</summary>
    public Slot Elements => _elements ??= new(this, isVariable: false);

    public Slot GetSlot(ISymbol member)
    {
        _members ??= new(SymbolEqualityComparer.Default);
        if (!_members.TryGetValue(member.OriginalDefinition, out var slot))
        {
            slot = new(this, isVariable: member is ILocalSymbol or IParameterSymbol { ContainingSymbol.Name: not ".ctor" });
            _members[member.OriginalDefinition] = slot;
        }

        return slot;
    }

    /// <summary>
    /// Returns an unknown object inside this one. Each call returns another, because two elements are rarely the same object.
    /// </summary>
    public Value CreatePart() => new(region) { Owner = this, IsService = IsService };

    public void Adopt(Value part)
    {
        if (part.Owner is null && !IsWithin(part))
        {
            part.Owner = this;
        }
    }

    public bool IsWithin(Value other) => this == other || Owner?.IsWithin(other) == true;

    public void TakeOrderFrom(Value source)
    {
        HashOrder ??= source.HashOrder;
        CultureOrder ??= source.CultureOrder;
    }
}

/// <summary>A variable, a field or a property of one object, or the elements of one collection.</summary>
internal sealed class Slot(Value owner, bool isVariable)
{
    private Value? _value;

    public Value Owner => owner;

    /// <summary>A step gets copies of variables, but shares the members of objects.</summary>
    public bool IsVariable => isVariable;

    public bool HasValue => _value is not null;

    public Value Value
    {
        get => _value ??= isVariable ? new(owner.Region) : owner.CreatePart();
        set
        {
            _value = value;
            if (!isVariable)
            {
                owner.Adopt(value);
            }
        }
    }
}
