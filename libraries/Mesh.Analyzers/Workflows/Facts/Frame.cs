using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>One call of a method, a local function or a lambda, as the <see cref="CodeWalker"/> follows it.</summary>
/// <param name="function">The function; null for an initializer.</param>
/// <param name="self">The value of <c>this</c>.</param>
/// <param name="outer">The call whose variables a lambda or a local function captures.</param>
/// <param name="region">The code that makes the call.</param>
internal sealed class Frame(IMethodSymbol? function, Value self, Frame? outer, Region region)
{
    private readonly IMethodSymbol? _function = function;
    private readonly Frame? _outer = outer;
    private readonly Value _variables = new(region);

    public Value This => self;

    public Value? Returned { get; set; }

    /// <summary>The object before <c>?.</c>.</summary>
    public Value? Tested { get; set; }

    /// <summary>The object whose initializer is running.</summary>
    public Value? Initialized { get; set; }

    /// <summary>Returns the call that declares a variable or a local function, or else the outermost call.</summary>
    public Frame FindDeclaring(ISymbol symbol) => Declares(symbol) || _outer is null ? this : _outer.FindDeclaring(symbol);

    public Slot GetVariable(ISymbol variable)
    {
        var frame = FindDeclaring(variable);
        var isOfPrimaryConstructor = variable is IParameterSymbol { ContainingSymbol.Name: ".ctor" } && !frame.Declares(variable);
        return isOfPrimaryConstructor ? self.GetSlot(variable) : frame._variables.GetSlot(variable);
    }

    private bool Declares(ISymbol symbol) => _function is not null && symbol.ContainingSymbol.IsSame(_function);
}

/// <summary>A lambda or a method group, with what it has captured.</summary>
internal sealed class Closure(IOperation operation, IMethodSymbol method, Value? receiver, Frame frame)
{
    public IOperation Operation => operation;

    public IMethodSymbol Method => method;

    public Value? Receiver => receiver;

    public Frame Frame => frame;

    public bool WasCalled { get; set; }
}

/// <summary>The workflow's method, one step, or one round of a loop. A replay skips finished steps and rounds.</summary>
/// <param name="outer">The code that has started the step or the round; null for the method.</param>
/// <param name="step">The operation, if the region is a step.</param>
internal sealed class Region(Region? outer, OpenOperation? step)
{
    public OpenOperation? Step => step;

    public bool IsStep => step is not null;

    public bool IsRound => outer is not null && step is null;

    public bool IsWithin(Region other) => this == other || outer?.IsWithin(other) == true;
}
