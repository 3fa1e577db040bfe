using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Emit;

namespace Mesh.Workflows;

/// <summary>An instruction of a method's intermediate language (IL).</summary>
/// <param name="Offset">The position in the method, in bytes.</param>
/// <param name="Code">The operation.</param>
internal sealed record Instruction(int Offset, OpCode Code)
{
    private const string MicrosoftTracker = "Microsoft.CodeCoverage.Instrumentation.Static.Tracker";

    private static readonly FrozenDictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(member => member.GetValue(null)).OfType<OpCode>().ToFrozenDictionary(code => code.Value);

    /// <summary>The field or the method that the instruction names.</summary>
    public MemberInfo? Member { get; private init; }

    /// <summary>The 32-bit integer that the instruction loads.</summary>
    public int? Constant { get; private init; }

    /// <summary>The offsets to which the instruction can jump.</summary>
    public int[] Targets { get; private init; } = [];

    public bool FallsThrough => Code.FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw);

    public bool IsComparison => Code == OpCodes.Ceq || Code == OpCodes.Beq || Code == OpCodes.Beq_S
        || Code == OpCodes.Bne_Un || Code == OpCodes.Bne_Un_S;

    /// <summary>The number of values that the instruction takes from the evaluation stack.</summary>
    public int Pops => Code.StackBehaviourPop == StackBehaviour.Varpop && Member is MethodBase method
        ? method.GetParameters().Length + (method.IsStatic || Code == OpCodes.Newobj ? 0 : 1)
        : CountValues(Code.StackBehaviourPop);

    /// <summary>The number of values that the instruction puts on the evaluation stack.</summary>
    public int Pushes => Code.StackBehaviourPush == StackBehaviour.Varpush
        ? (Member is MethodInfo method && method.ReturnType != typeof(void) ? 1 : 0)
        : CountValues(Code.StackBehaviourPush);

    /// <summary>Decodes a method. Returns no instructions if the method has no IL, or names a member that cannot be loaded.</summary>
    public static Instruction[] ReadAll(MethodInfo method)
    {
        var instructions = new List<Instruction>();
        try
        {
            var bytes = method.GetMethodBody()?.GetILAsByteArray() ?? [];
            for (var offset = 0; offset < bytes.Length;)
            {
                var hasTwoBytes = bytes[offset] == OpCodes.Prefix1.Value;
                var code = Codes[hasTwoBytes ? BinaryPrimitives.ReadInt16BigEndian(bytes.AsSpan(offset)) : bytes[offset]];
                var start = offset + code.Size;
                var end = start + GetOperandBytes(code, bytes.AsSpan(start));
                instructions.Add(new Instruction(offset, code).WithOperand(bytes[start..end], end, method));
                var counter = MeasureCoverageCounter(instructions);
                instructions.RemoveRange(instructions.Count - counter, counter);
                offset = end;
            }
        }
        catch (Exception exception) when (exception is ArgumentException or IOException or TypeLoadException or MissingMemberException)
        {
            return [];
        }

        return [.. instructions];
    }

    public bool Loads(FieldInfo field) => (Code == OpCodes.Ldfld || Code == OpCodes.Ldflda) && Member!.HasSameMetadataDefinitionAs(field);

    public bool Stores(FieldInfo field) => Code == OpCodes.Stfld && Member!.HasSameMetadataDefinitionAs(field);

    /// <summary>Returns how many of the last instructions a coverage tool has inserted. Microsoft's tool sets a byte.</summary>
    private static int MeasureCoverageCounter(List<Instruction> code) => code switch
    {
        [.., _, { Member.DeclaringType.Namespace: "Coverlet.Core.Instrumentation.Tracker" }] => 2,
        [.., { Code.Name: "ldc.i8" }, { Constant: 1 }, { Code.Name: "stind.i1" }] => 3,
        [.., { Member.DeclaringType.Namespace: MicrosoftTracker }, _, _, _, { Code.Name: "stind.i1" }] => 5,
        _ => 0,
    };

    /// <summary>Counts the parts of a name such as <c>Popref_popi_pop1</c>, which has one part for each value.</summary>
    private static int CountValues(StackBehaviour behavior) =>
        behavior is StackBehaviour.Pop0 or StackBehaviour.Push0 ? 0 : behavior.ToString().Split('_').Length;

    private static int ToInt32(ReadOnlySpan<byte> bytes) =>
        bytes.Length == 1 ? (sbyte)bytes[0] : BinaryPrimitives.ReadInt32LittleEndian(bytes);

    private static int GetOperandBytes(OpCode code, ReadOnlySpan<byte> rest) => code.OperandType switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * ToInt32(rest)),
        _ => 4,
    };

    private Instruction WithOperand(byte[] operand, int end, MethodInfo method) => Code.OperandType switch
    {
        OperandType.InlineField or OperandType.InlineMethod => this with
        {
            Member = method.Module.ResolveMember(
                ToInt32(operand), method.DeclaringType!.GetGenericArguments(), method.GetGenericArguments()),
        },
        OperandType.ShortInlineBrTarget or OperandType.InlineBrTarget => this with { Targets = [end + ToInt32(operand)] },
        OperandType.InlineSwitch => this with { Targets = [.. operand.Chunk(4).Skip(1).Select(distance => end + ToInt32(distance))] },
        OperandType.ShortInlineI or OperandType.InlineI => this with { Constant = ToInt32(operand) },
        _ when Code.Value >= OpCodes.Ldc_I4_M1.Value && Code.Value <= OpCodes.Ldc_I4_8.Value =>
            this with { Constant = Code.Value - OpCodes.Ldc_I4_0.Value },
        _ => this,
    };
}
