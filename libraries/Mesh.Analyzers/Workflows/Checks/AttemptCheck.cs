using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds objects of the workflow's method that a failed attempt of a step leaves changed for the next attempt.</summary>
internal sealed class AttemptCheck(Action<Finding> report)
{
    private readonly HashSet<(Slot, Region)> _assigned = [];
    private readonly HashSet<(Value, Region)> _rewound = [];

    /// <summary>Changes such as <c>+=</c>, which matter only if the step then reads the value.</summary>
    private readonly Dictionary<(Slot Slot, Region Step), Finding> _accumulated = [];

    /// <summary>Returns whether an object initializer sets <c>MaxAttempts</c> to 1; null if it does not set that option.</summary>
    public static bool? SetsOneAttempt(IOperation? initializer) => initializer?.ChildOperations.OfType<ISimpleAssignmentOperation>()
        .Where(assignment => assignment.Target is IPropertyReferenceOperation { Property.Name: "MaxAttempts" })
        .Select(assignment => (bool?)(assignment.Value.ConstantValue.Value is 1))
        .FirstOrDefault();

    public void Write(Slot slot, Region region, IOperation change, IOperation target)
    {
        if (slot.IsVariable || !IsShared(slot.Owner, region))
        {
            return;
        }

        if (change is ISimpleAssignmentOperation)
        {
            _assigned.Add((slot, region));
            if (target is IPropertyReferenceOperation { Property.Name: "Position" })
            {
                _rewound.Add((slot.Owner, region));
            }
        }
        else if (change is ICompoundAssignmentOperation or IIncrementOrDecrementOperation && !_assigned.Contains((slot, region)))
        {
            _accumulated[(slot, region)] = new(WorkflowRules.ChangeBeforeRetry, change, target.Syntax.ToString());
        }
    }

    public void Read(Slot slot, Region region)
    {
        if (_accumulated.TryGetValue((slot, region), out var finding))
        {
            _accumulated.Remove((slot, region));
            report(finding);
        }
    }

    public void ReadAll(Value value, Region region)
    {
        foreach (var (slot, _) in _accumulated.Keys.Where(key => key.Slot.Owner.IsWithin(value)).ToArray())
        {
            Read(slot, region);
        }
    }

    /// <summary>Checks a call whose code the walker cannot see. Such code moves the position of a stream.</summary>
    public void CheckStreams(MemberUse use, Region region)
    {
        if (use.Member.Name is "ToArray" or "GetBuffer" or "TryGetBuffer" or "WriteTo" or "Dispose" or "DisposeAsync")
        {
            return;
        }

        foreach (var stream in use.Inputs.Where(input => IsShared(input, region) && IsStream(input.Class)))
        {
            if (_rewound.Add((stream, region)) && use.Member.Name is not ("Seek" or "SetLength"))
            {
                report(new(WorkflowRules.ChangeBeforeRetry, use.Operation, stream.Class!.Name));
            }
        }
    }

    private static bool IsShared(Value value, Region region) =>
        region.Step is { HasOneAttempt: false } && value is { IsService: false, IsStatic: false } && !value.Region.IsWithin(region);

    private static bool IsStream(INamedTypeSymbol? type) => type?.GetSelfAndBaseTypes().Any(part => part.Is("System.IO", "Stream")) == true;
}
